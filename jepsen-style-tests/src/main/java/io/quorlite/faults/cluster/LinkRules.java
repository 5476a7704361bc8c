package io.quorlite.faults.cluster;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The injected faults of each directed network link between members: whether the link is blocked, its delay and its
 * bandwidth. Thread-safe.
 */
public final class LinkRules {
    private final boolean[][] blocked;
    private final long[][] delayMillis;
    private final long[][] bandwidth; // bytes per second, or 0 for no limit
    private final long[][] freeNanos; // when a limited link has sent all of its data
    private final boolean[] closedPorts;

    LinkRules(int members) {
        blocked = new boolean[members][members];
        delayMillis = new long[members][members];
        bandwidth = new long[members][members];
        freeNanos = new long[members][members];
        closedPorts = new boolean[members];
    }

    /** Blocks the link from {@code from} to {@code to}. Its data is buffered until {@link #heal}. */
    public synchronized void block(int from, int to) {
        blocked[from][to] = true;
    }

    /** Delays all data from {@code from} to {@code to} by {@code millis}. */
    public synchronized void delay(int from, int to, long millis) {
        delayMillis[from][to] = millis;
    }

    /** Blocks the connections that other members have dialed to {@code member}, but not those that it has dialed. */
    public synchronized void closePort(int member) {
        closedPorts[member] = true;
    }

    /** Limits the bandwidth from {@code from} to {@code to}. */
    public synchronized void limit(int from, int to, long bytesPerSecond) {
        bandwidth[from][to] = bytesPerSecond;
        freeNanos[from][to] = System.nanoTime();
    }

    /** Removes all faults. Buffered data is delivered. */
    public synchronized void heal() {
        for (int from = 0; from < blocked.length; from++) {
            Arrays.fill(blocked[from], false);
            Arrays.fill(delayMillis[from], 0);
            Arrays.fill(bandwidth[from], 0);
        }
        Arrays.fill(closedPorts, false);
        notifyAll();
    }

    synchronized long delayMillis(int from, int to) {
        return delayMillis[from][to];
    }

    /** Occupies the link with {@code bytes}, and returns the nanoseconds until they have been sent. */
    synchronized long transmit(int from, int to, int bytes) {
        if (bandwidth[from][to] == 0) {
            return 0;
        }
        long now = System.nanoTime();
        freeNanos[from][to] =
                Math.max(now, freeNanos[from][to]) + TimeUnit.SECONDS.toNanos(bytes) / bandwidth[from][to];
        return freeNanos[from][to] - now;
    }

    /**
     * Waits until data may pass from {@code from} to {@code to}.
     *
     * @param listener the one of the two members that has accepted the connection
     */
    synchronized void awaitUnblocked(int from, int to, int listener) throws InterruptedException {
        while (blocked[from][to] || closedPorts[listener]) {
            wait();
        }
    }
}
