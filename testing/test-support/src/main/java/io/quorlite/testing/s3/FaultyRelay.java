package io.quorlite.testing.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP relay on loopback that a test can switch to down, hanging or slow. Thread-safe. */
public final class FaultyRelay implements AutoCloseable {
    /** The relay's behaviour, which applies to open and new connections. */
    public enum Mode {
        UP,
        /** Closes every connection at once. */
        DOWN,
        /** Accepts connections, but forwards nothing. */
        HANGING,
        /** Forwards about 400 kB a second on each connection, or the rate given to {@link #slowTo}. */
        SLOW
    }

    private static final int CHUNK_BYTES = 8 << 10;
    private static final long PAUSE_MILLIS = 20;

    private final int serverPort;
    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicLong uploaded = new AtomicLong();
    private final AtomicLong downloaded = new AtomicLong();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile Mode mode = Mode.UP;
    private volatile long slowBytesPerSecond = 400_000;
    private long bytesUntilSwitch = Long.MAX_VALUE; // guarded by this
    private Runnable pendingSwitch = () -> {}; // guarded by this

    /** Starts a relay to a port on loopback. */
    public FaultyRelay(int serverPort) throws IOException {
        this(serverPort, new ServerSocket());
    }

    /**
     * Starts a relay that accepts connections with the given socket, which may be a TLS socket.
     *
     * @param unbound is bound to a free port on loopback, and closed with the relay
     */
    public FaultyRelay(int serverPort, ServerSocket unbound) throws IOException {
        this.serverPort = serverPort;
        this.listener = unbound;
        listener.setReceiveBufferSize(8 * CHUNK_BYTES); // so that a sender soon notices a relay that does not read
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port();
    }

    public void set(Mode changed) {
        mode = changed;
        if (changed == Mode.DOWN) {
            disconnect();
        }
    }

    public void slowTo(long bytesPerSecond) {
        slowBytesPerSecond = bytesPerSecond;
        set(Mode.SLOW);
    }

    public Mode mode() {
        return mode;
    }

    /** Runs {@code action} once, after the relay has forwarded {@code bytes} more in both directions together. */
    public synchronized void after(long bytes, Runnable action) {
        bytesUntilSwitch = bytes;
        pendingSwitch = action;
    }

    /** Closes the open connections. */
    public void disconnect() {
        sockets.forEach(this::close);
    }

    /** Returns the bytes forwarded to the server. */
    public long uploadedBytes() {
        return uploaded.get();
    }

    /** Returns the bytes forwarded to clients. */
    public long downloadedBytes() {
        return downloaded.get();
    }

    /** Returns the number of connections accepted, in any mode. */
    public int connections() {
        return connections.get();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                sockets.add(client);
                connections.incrementAndGet();
                start(() -> serve(client));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void serve(Socket client) {
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            if (mode != Mode.DOWN) {
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                start(() -> forward(server, client, downloaded));
                forward(client, server, uploaded);
            }
        } catch (IOException e) {
            return; // the client sees a closed connection
        } finally {
            close(client);
        }
    }

    private void forward(Socket from, Socket to, AtomicLong counter) {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            InputStream in = from.getInputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                while (mode == Mode.HANGING && !from.isClosed() && !to.isClosed()) {
                    Thread.sleep(PAUSE_MILLIS);
                }
                if (mode == Mode.SLOW) {
                    TimeUnit.NANOSECONDS.sleep(TimeUnit.SECONDS.toNanos(read) / slowBytesPerSecond);
                }
                counter.addAndGet(read);
                to.getOutputStream().write(buffer, 0, read);
                count(read);
            }
        } catch (IOException | InterruptedException e) {
            return; // either side closed the connection
        } finally {
            close(from);
            close(to);
        }
    }

    private synchronized void count(int bytes) {
        bytesUntilSwitch -= bytes;
        if (bytesUntilSwitch <= 0) {
            bytesUntilSwitch = Long.MAX_VALUE;
            pendingSwitch.run();
        }
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            return; // the connection is already broken
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "faulty-relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        set(Mode.DOWN);
    }
}
