package io.quorlite.faults.cluster;

import java.util.Arrays;

/**
 * The injected faults of each directed network link between members: whether the link is blocked, and its delay.
 * Thread-safe.
 */
public final class LinkRules {
    private final boolean[][] blocked;
    private final long[][] delayMillis;

    LinkRules(int members) {
        blocked = new boolean[members][members];
        delayMillis = new long[members][members];
    }

    /** Blocks the link from {@code from} to {@code to}. Its data is buffered until {@link #heal}. */
    public synchronized void block(int from, int to) {
        blocked[from][to] = true;
    }

    /** Delays all data from {@code from} to {@code to} by {@code millis}. */
    public synchronized void delay(int from, int to, long millis) {
        delayMillis[from][to] = millis;
    }

    /** Removes all blocks and delays. Buffered data is delivered. */
    public synchronized void heal() {
        for (int from = 0; from < blocked.length; from++) {
            Arrays.fill(blocked[from], false);
            Arrays.fill(delayMillis[from], 0);
        }
        notifyAll();
    }

    synchronized long delayMillis(int from, int to) {
        return delayMillis[from][to];
    }

    /** Waits until the link from {@code from} to {@code to} is not blocked. */
    synchronized void awaitUnblocked(int from, int to) throws InterruptedException {
        while (blocked[from][to]) {
            wait();
        }
    }
}
