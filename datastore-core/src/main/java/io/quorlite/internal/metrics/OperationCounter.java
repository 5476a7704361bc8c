package io.quorlite.internal.metrics;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the beginnings and ends of operations that run one at a time, so that another thread can tell whether the same
 * operation is still running. Reads no clock. Thread-safe.
 */
public final class OperationCounter {
    private final AtomicLong steps = new AtomicLong();

    public void begin() {
        steps.incrementAndGet();
    }

    public void end() {
        steps.incrementAndGet();
    }

    /** Returns a number that identifies the running operation, or 0 if none is running. */
    public long running() {
        long now = steps.get();
        return now % 2 == 0 ? 0 : now;
    }
}
