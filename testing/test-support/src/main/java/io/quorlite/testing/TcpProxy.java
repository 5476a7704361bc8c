package io.quorlite.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy on loopback, whose user decides where each connection leads and how its bytes are held up. Thread-safe.
 */
public final class TcpProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 16 << 10;

    /** The most chunks in flight in one direction. A full queue applies backpressure, like a full TCP window. */
    private static final int CHUNKS_MAX = 256;

    private static final int CONNECT_MILLIS = 1_000;

    /** The faults of one direction of a connection. */
    public interface Link {
        /** Returns the time for which bytes that arrive now are in flight. Other bytes follow meanwhile. */
        default long delayNanos() {
            return 0;
        }

        /** Blocks until these bytes may pass. Zero bytes stand for the end of the stream. */
        default void await(int bytes) throws InterruptedException {}

        default void passed(int bytes) {}
    }

    /**
     * The course of one connection.
     *
     * @param head the bytes that the router has read from the client
     */
    @SuppressWarnings("ArrayRecordComponent") // routes are never compared
    public record Route(int port, byte[] head, Link toServer, Link toClient) {}

    /** Chooses the route of a new connection. It may block, and it rejects the connection by throwing. */
    public interface Router {
        Route route(Socket client) throws IOException, InterruptedException;
    }

    @SuppressWarnings("ArrayRecordComponent") // chunks are never compared
    private record Chunk(byte[] bytes, long dueNanos) {}

    private final ServerSocket listener;
    private final Router router;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    /** @param unbound is bound to a free port on loopback, and closed with the proxy; may be a TLS socket */
    public TcpProxy(ServerSocket unbound, Router router) throws IOException {
        this.listener = unbound;
        this.router = router;
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        start(this::acceptAll);
    }

    /** Starts a proxy that delays both directions. As on a real link, the delay does not limit the throughput. */
    public static TcpProxy delaying(int port, Duration delay) throws IOException {
        Link link = new Link() {
            @Override
            public long delayNanos() {
                return delay.toNanos();
            }
        };
        return new TcpProxy(new ServerSocket(), client -> new Route(port, new byte[0], link, link));
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Closes all open connections. Their peers still receive the bytes that were forwarded. */
    public void closeAll() {
        open.forEach(this::close);
    }

    /** Closes all open connections with a TCP reset. */
    public void resetAll() {
        for (Socket socket : open) {
            try {
                socket.setSoLinger(true, 0);
            } catch (IOException e) {
                // the socket is already closed
            }
            close(socket);
        }
    }

    private void acceptAll() throws IOException {
        while (!listener.isClosed()) {
            Socket client = listener.accept();
            open.add(client);
            start(() -> serve(client));
        }
    }

    private void serve(Socket client) throws IOException, InterruptedException {
        Socket server = new Socket();
        open.add(server);
        try {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            Route route = router.route(client);
            server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), route.port()), CONNECT_MILLIS);
            server.getOutputStream().write(route.head());
            start(() -> forward(server, client, route.toClient()));
            forward(client, server, route.toServer());
        } finally {
            close(client);
            close(server);
        }
    }

    /**
     * Forwards one direction. It reads ahead only after the link has had a delay, so that a held link soon stops the
     * sender.
     */
    private void forward(Socket source, Socket sink, Link link) throws IOException, InterruptedException {
        byte[] buffer = new byte[CHUNK_BYTES];
        BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(CHUNKS_MAX);
        Thread reader = null;
        try {
            Chunk chunk;
            do {
                chunk = reader == null ? read(source, buffer, link) : inFlight.take();
                if (reader == null && chunk.dueNanos() - System.nanoTime() > 0) {
                    reader = start(() -> readAll(source, buffer, link, inFlight));
                }
                // On JDK 17, a sleep lasts whole milliseconds.
                while (chunk.dueNanos() - System.nanoTime() > 0 && !sink.isClosed()) {
                    LockSupport.parkNanos(Math.min(chunk.dueNanos() - System.nanoTime(), 100_000_000));
                }
                link.await(chunk.bytes().length);
                sink.getOutputStream().write(chunk.bytes());
                link.passed(chunk.bytes().length);
            } while (chunk.bytes().length > 0);
        } finally {
            close(source);
            close(sink);
            if (reader != null) {
                reader.interrupt();
            }
        }
    }

    private static void readAll(Socket source, byte[] buffer, Link link, BlockingQueue<Chunk> inFlight)
            throws InterruptedException {
        Chunk chunk;
        do {
            chunk = read(source, buffer, link);
            inFlight.put(chunk);
        } while (chunk.bytes().length > 0);
    }

    /** Returns an empty chunk at the end of the stream, which must not overtake earlier bytes. */
    private static Chunk read(Socket source, byte[] buffer, Link link) {
        int count;
        try {
            count = Math.max(0, source.getInputStream().read(buffer));
        } catch (IOException e) {
            count = 0;
        }
        return new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + link.delayNanos());
    }

    private void close(Socket socket) {
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            // the connection is already broken
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private static Thread start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException | InterruptedException e) {
                        // one side, or the proxy, has closed
                    }
                },
                "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        resetAll();
    }
}
