package io.quorlite.node.internal.cluster.join;

import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TCP proxy that breaks every connection: the first after {@code step} bytes in total, and each later one after
 * {@code step} more bytes than the previous one.
 */
final class BreakingLink implements AutoCloseable {
    private final ServerSocket listening;
    private final int serverPort;
    private final int step;
    private final AtomicInteger broken = new AtomicInteger();

    BreakingLink(int serverPort, int step) throws IOException {
        this.listening = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        this.serverPort = serverPort;
        this.step = step;
        daemon(this::accept);
    }

    PeerAddress address() {
        return new PeerAddress("127.0.0.1", listening.getLocalPort());
    }

    /** Returns the number of connections broken so far. */
    int broken() {
        return broken.get();
    }

    private void accept() {
        for (int length = step; !listening.isClosed(); length += step) {
            try {
                Socket client = listening.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                AtomicInteger left = new AtomicInteger(length);
                daemon(() -> pump(client, server, left));
                daemon(() -> pump(server, client, left));
            } catch (IOException e) {
                return; // the proxy was closed
            }
        }
    }

    private void pump(Socket from, Socket to, AtomicInteger left) {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(); read >= 0; read = in.read()) {
                int rest = left.decrementAndGet();
                if (rest < 0) {
                    if (rest == -1) { // count each connection once, not once per direction
                        broken.incrementAndGet();
                    }
                    return;
                }
                out.write(read);
            }
        } catch (IOException e) {
            // the pump for the other direction closed the sockets
        }
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "breaking-link");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listening.close();
    }
}
