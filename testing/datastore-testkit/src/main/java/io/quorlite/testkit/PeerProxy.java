package io.quorlite.testkit;

import io.quorlite.internal.support.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy that gives a member a stable peer address across restarts. It forwards each connection to the member's
 * current port, subject to the faults of the {@link Network}. Thread-safe.
 */
final class PeerProxy implements Closeable {
    /** The size of the fixed part of the peer protocol's handshake, which contains the sender's member id. */
    private static final int HELLO_BYTES = 32;

    private static final int FROM_OFFSET = 16;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int BACKLOG = 50;

    /** A proxied connection: its two sockets, and the id of the member that opened it. */
    private record ProxiedConnection(Socket caller, Socket member, long from) {
        void drop() {
            close(caller);
            close(member);
        }
    }

    private final Network network;
    private final int number;
    private final ServerSocket serverSocket;
    private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
    private volatile int listenPort;

    /**
     * Starts listening on a free loopback port.
     *
     * @param number the number of the member to forward to
     */
    PeerProxy(Network network, int number) throws IOException {
        this.network = network;
        this.number = number;
        this.serverSocket = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        begin(this::accept);
    }

    int port() {
        return serverSocket.getLocalPort();
    }

    /** Sets the port on which the member listens, or 0 if it is not running. */
    void setTargetPort(int port) {
        listenPort = port;
    }

    /** Closes the connections from or to members that have stopped. */
    void dropDead() {
        connections.stream()
                .filter(connection -> network.isEitherStopped(connection.from(), number))
                .forEach(ProxiedConnection::drop);
    }

    @Override
    public void close() throws IOException {
        serverSocket.close();
        connections.forEach(ProxiedConnection::drop);
    }

    private void begin(Runnable task) {
        DaemonThreads.start("testkit-n" + number, task);
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = serverSocket.accept();
                begin(() -> connect(caller));
            }
        } catch (IOException e) {
            // the cluster is closing
        }
    }

    private void connect(Socket caller) {
        try {
            byte[] hello = caller.getInputStream().readNBytes(HELLO_BYTES);
            if (hello.length < HELLO_BYTES) {
                close(caller);
                return;
            }
            long from = ByteBuffer.wrap(hello).getLong(FROM_OFFSET);
            network.awaitReachable(from, number);
            int port = listenPort;
            if (port == 0 || network.isEitherStopped(from, number)) {
                close(caller);
                return;
            }
            ProxiedConnection connection =
                    new ProxiedConnection(caller, new Socket(InetAddress.getLoopbackAddress(), port), from);
            connections.add(connection);
            dropDead(); // a member may have stopped since the check above
            caller.setTcpNoDelay(true);
            connection.member().setTcpNoDelay(true);
            connection.member().getOutputStream().write(hello);
            begin(() -> forward(connection, connection.member(), caller));
            forward(connection, caller, connection.member());
        } catch (IOException e) {
            close(caller);
        } catch (InterruptedException e) {
            close(caller);
            Thread.currentThread().interrupt();
        }
    }

    private void forward(ProxiedConnection connection, Socket source, Socket target) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = source.getInputStream();
            OutputStream out = target.getOutputStream();
            for (int bytes = in.read(buffer); bytes >= 0; bytes = in.read(buffer)) {
                network.awaitReachable(connection.from(), number);
                out.write(buffer, 0, bytes);
            }
        } catch (IOException e) {
            // one side has closed; the finally block closes the other
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            connections.remove(connection);
            connection.drop();
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // the socket is unusable anyway
        }
    }
}
