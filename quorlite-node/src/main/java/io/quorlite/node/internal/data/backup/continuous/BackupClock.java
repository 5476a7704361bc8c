package io.quorlite.node.internal.data.backup.continuous;

/** The clocks of a continuous backup. */
interface BackupClock {
    /** Returns the wall clock, which may be wrong. */
    long millis();

    /** Returns a clock that cannot be set, with an arbitrary origin. */
    long steadyMillis();

    /**
     * Returns the host's wall clock and monotonic clock. Call {@code steadyMillis} every few seconds: it does not count
     * a jump of more than a minute between two calls, as after a suspend or a faulty timer.
     */
    static BackupClock ofHost() {
        return new BackupClock() {
            private static final long LEAP_NANOS = 60_000_000_000L;

            private long readNanos = System.nanoTime();
            private long elapsedNanos;

            @Override
            public long millis() {
                return System.currentTimeMillis();
            }

            @Override
            public synchronized long steadyMillis() {
                long now = System.nanoTime();
                elapsedNanos += Math.abs(now - readNanos) > LEAP_NANOS ? 0 : now - readNanos;
                readNanos = now;
                return elapsedNanos / 1_000_000;
            }
        };
    }
}
