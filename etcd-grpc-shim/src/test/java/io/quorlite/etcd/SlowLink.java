package io.quorlite.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;

/** A loopback proxy for one client that forwards responses slowly but steadily, until {@link #hurry} is called. */
final class SlowLink implements AutoCloseable {
    private static final int SLICE_BYTES = 8 << 10;
    private static final long SLICE_MILLIS = 100;

    private final ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final int server;
    private volatile boolean slow = true;

    SlowLink(int server) throws IOException {
        this.server = server;
        start(this::serve);
    }

    int port() {
        return listening.getLocalPort();
    }

    void hurry() {
        slow = false;
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "slow-link");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve() {
        try (Socket client = listening.accept();
                Socket upstream = new Socket(InetAddress.getLoopbackAddress(), server)) {
            client.setTcpNoDelay(true);
            upstream.setTcpNoDelay(true);
            start(() -> {
                try {
                    client.getInputStream().transferTo(upstream.getOutputStream());
                } catch (IOException ended) {
                    // The other direction ends with the same connection.
                }
            });
            InputStream answers = upstream.getInputStream();
            OutputStream target = client.getOutputStream();
            byte[] slice = new byte[SLICE_BYTES];
            for (int count = answers.read(slice); count >= 0; count = answers.read(slice)) {
                target.write(slice, 0, count);
                if (slow) {
                    TimeUnit.MILLISECONDS.sleep(SLICE_MILLIS);
                }
            }
        } catch (IOException | InterruptedException ended) {
            // The client sees its connection close.
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
    }
}
