package io.quorlite.faults.cluster;

import java.util.Arrays;

/**
 * The injected faults of each directed network link between members: whether the link is blocked, and its delay.
 * Thread-safe.
 */
public final class LinkRules {
    private final boolean[][] held;
    private final long[][] delayMillis;

    LinkRules(int members) {
        held = new boolean[members][members];
        delayMillis = new long[members][members];
    }

    /** Blocks the link from {@code from} to {@code to}. Its data is buffered until {@link #heal}. */
    public synchronized void hold(int from, int to) {
        held[from][to] = true;
    }

    /** Delays all data from {@code from} to {@code to} by {@code millis}. */
    public synchronized void delay(int from, int to, long millis) {
        delayMillis[from][to] = millis;
    }

    /** Removes all blocks and delays. Buffered data is delivered. */
    public synchronized void heal() {
        for (int from = 0; from < held.length; from++) {
            Arrays.fill(held[from], false);
            Arrays.fill(delayMillis[from], 0);
        }
        notifyAll();
    }

    synchronized long delayMillis(int from, int to) {
        return delayMillis[from][to];
    }

    /** Waits until the link from {@code from} to {@code to} is not blocked. */
    synchronized void awaitPassage(int from, int to) throws InterruptedException {
        while (held[from][to]) {
            wait();
        }
    }
}
