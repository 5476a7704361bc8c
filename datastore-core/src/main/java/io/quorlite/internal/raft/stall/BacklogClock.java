package io.quorlite.internal.raft.stall;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures the age of the oldest unfinished entry of a queue from periodic observations, in the same ticks as
 * {@link StallClock}. Not thread-safe.
 */
final class BacklogClock {
    /**
     * The most observations that are remembered. Entries that arrive beyond this limit appear younger than they are.
     */
    private static final int ARRIVALS_MAX = 1_024;

    private record Arrival(long index, long millis) {}

    private final Deque<Arrival> arrivals = new ArrayDeque<>();
    private long nowMillis;

    /** Returns for how many milliseconds the entry after {@code doneIndex} has been queued, or 0 if there is none. */
    long observe(long queuedIndex, long doneIndex) {
        nowMillis += StallClock.TICK_MILLIS;
        arrivals.removeIf(each -> each.index() <= doneIndex || each.index() > queuedIndex); // finished or truncated
        long known = arrivals.isEmpty() ? doneIndex : arrivals.getLast().index();
        if (queuedIndex > known && arrivals.size() < ARRIVALS_MAX) {
            arrivals.add(new Arrival(queuedIndex, nowMillis));
        }
        return arrivals.isEmpty() ? 0 : nowMillis - arrivals.getFirst().millis();
    }
}
