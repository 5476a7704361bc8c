package io.quorlite.internal.raft.transport;

import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.replication.PeerAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A simulated link between two sites, with a bandwidth in each direction, a delay, and a queue without a limit. All
 * connections through its proxies share the link, so bulk data delays everything that is sent after it.
 */
public final class SlowLink implements AutoCloseable {
    private static final int PACKET_BYTES = 1_400;

    private record Packet(byte[] bytes, long dueNanos) {}

    private final long[] freeAtNanos = {System.nanoTime(), System.nanoTime()}; // by the receiving site
    private final long delayNanos;
    private final List<Closeable> open = new CopyOnWriteArrayList<>();
    private volatile long bytesPerSecond = Long.MAX_VALUE;
    private long sentBytes;

    public SlowLink(long delayMillis) {
        this.delayNanos = TimeUnit.MILLISECONDS.toNanos(delayMillis);
    }

    /** Limits the bandwidth from now on, and restarts the count of {@link #sentBytes}. */
    public synchronized void limit(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
        sentBytes = 0;
    }

    /** Returns the bytes that were sent in both directions. */
    public synchronized long sentBytes() {
        return sentBytes;
    }

    /** Forwards the connections to {@code front} over the link, to {@code target} at site 0 or 1. */
    public void forward(PeerAddress front, PeerAddress target, int site) throws IOException {
        ServerSocket server = new ServerSocket(front.port(), 50, InetAddress.getLoopbackAddress());
        open.add(server);
        start(server, () -> {
            while (!server.isClosed()) {
                Socket near = server.accept();
                start(near, () -> connect(near, target, site));
            }
        });
    }

    private void connect(Socket near, PeerAddress target, int site) throws IOException, InterruptedException {
        try (Socket far = new Socket(target.host(), target.port())) {
            open.addAll(List.of(near, far));
            start(far, () -> carry(far, near, 1 - site));
            carry(near, far, site);
        }
    }

    private void carry(Socket from, Socket to, int site) throws IOException, InterruptedException {
        to.setTcpNoDelay(true);
        BlockingQueue<Packet> queue = new LinkedBlockingQueue<>();
        start(to, () -> {
            for (Packet packet = queue.take(); packet.bytes().length > 0; packet = queue.take()) {
                TimeUnit.NANOSECONDS.sleep(packet.dueNanos() - System.nanoTime());
                to.getOutputStream().write(packet.bytes());
            }
        });
        try {
            byte[] buffer = new byte[PACKET_BYTES];
            for (int read = from.getInputStream().read(buffer);
                    read > 0;
                    read = from.getInputStream().read(buffer)) {
                queue.put(new Packet(Arrays.copyOf(buffer, read), arrival(site, read)));
            }
        } finally {
            queue.add(new Packet(new byte[0], 0));
        }
    }

    private synchronized long arrival(int site, int bytes) {
        sentBytes += bytes;
        freeAtNanos[site] =
                Math.max(freeAtNanos[site], System.nanoTime()) + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        return freeAtNanos[site] + delayNanos;
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** Runs {@code work} on a new thread, and then closes {@code owned}. */
    private static void start(Closeable owned, Work work) {
        DaemonThreads.start("slow-link", () -> {
            try (owned) {
                work.run();
            } catch (IOException | InterruptedException e) {
                return; // a member or the test has closed a socket
            }
        });
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
    }
}
