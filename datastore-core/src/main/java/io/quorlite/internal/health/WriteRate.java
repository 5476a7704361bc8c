package io.quorlite.internal.health;

import java.util.concurrent.TimeUnit;

/**
 * One member's view of a cluster-wide limit on writes per second: a token bucket, kept as the time at which the bucket
 * is full again. The member charges its own writes when it admits them, and the other members' writes when it applies
 * them, so the members share the rate without any message. Not thread-safe.
 */
final class WriteRate {
    /** The capacity of the bucket, as the time that it takes to fill. */
    static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The longest wait that counting other members' writes can impose on this member's writes, for example after it
     * applies a backlog at once. Each member queues up to one second's worth of writes, so five seconds still enforces
     * the exact rate in a cluster of five.
     */
    private static final long DEBT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /**
     * How long after its own last write a member keeps counting the other members' writes against the rate limit. A
     * member that replays its log at startup therefore charges nothing.
     */
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final long intervalNanos;
    private long fullAtNanos;
    private long activeUntilNanos;

    WriteRate(long writesPerSecond, long nowNanos) {
        intervalNanos = TimeUnit.SECONDS.toNanos(1) / writesPerSecond;
        fullAtNanos = nowNanos;
        activeUntilNanos = nowNanos;
    }

    /** Returns the nanoseconds that the next write must wait; 0 if it may run now. */
    long waitNanos(long nowNanos) {
        return Math.max(0, fullAtNanos - nowNanos + intervalNanos - BURST_NANOS);
    }

    /** Charges a write that this member has admitted. */
    void charge(long nowNanos) {
        fullAtNanos = nowNanos + Math.max(0, fullAtNanos - nowNanos) + intervalNanos;
        activeUntilNanos = nowNanos + ACTIVE_NANOS;
    }

    /** Charges a write that another member has admitted. */
    void chargeForeign(long nowNanos) {
        if (activeUntilNanos - nowNanos > 0 && waitNanos(nowNanos) < DEBT_NANOS_MAX) {
            fullAtNanos = nowNanos + Math.max(0, fullAtNanos - nowNanos) + intervalNanos;
        }
    }
}
