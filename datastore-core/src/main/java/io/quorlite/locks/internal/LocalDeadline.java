package io.quorlite.locks.internal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time until which the owner of a lease may rely on the lease, on the owner's monotonic clock. The leader starts a
 * lease's TTL after it receives the grant or a renewal, and a new leader never shortens the TTL. The deadline therefore
 * counts from the time at which the request was sent. A deadline that has passed is never extended. Thread-safe.
 */
public final class LocalDeadline {
    /**
     * The part of the TTL that the owner uses. The rest covers clocks that run at different rates, and the time to stop
     * work.
     */
    private static final int USABLE_PERCENT = 90;

    private final LongSupplier nanoClock;
    private final long usableNanos;
    private long deadlineNanos;

    /** Creates the deadline for a grant or renewal that was sent at {@code sentNanos} and has succeeded. */
    public LocalDeadline(long ttlSeconds, long sentNanos, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.usableNanos = TimeUnit.SECONDS.toNanos(ttlSeconds) / 100 * USABLE_PERCENT;
        this.deadlineNanos = sentNanos + usableNanos;
    }

    /** Records the success of a renewal that was sent at {@code sentNanos}. Responses may arrive in any order. */
    public synchronized void renewed(long sentNanos) {
        if (remainingNanos() > 0 && sentNanos + usableNanos - deadlineNanos > 0) {
            deadlineNanos = sentNanos + usableNanos;
        }
    }

    /** Returns the time until the deadline, which is 0 or less after the deadline. */
    public synchronized long remainingNanos() {
        return deadlineNanos - nanoClock.getAsLong();
    }
}
