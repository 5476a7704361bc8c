package io.quorlite.internal.raft.stall;

/**
 * Measures how long one operation or state has lasted, from periodic observations. It counts observations instead of
 * reading a clock, so a pause of the whole process is not mistaken for a stall. Not thread-safe.
 */
final class StallClock {
    static final long TICK_MILLIS = 250;

    private long observed;
    private long millis;

    /**
     * Returns for how many milliseconds {@code current} has been observed without interruption. Call it every
     * {@link #TICK_MILLIS}.
     *
     * @param current identifies the operation or state; 0 if there is none
     */
    long observe(long current) {
        millis = current != 0 && current == observed ? millis + TICK_MILLIS : 0;
        observed = current;
        return millis;
    }
}
