package io.quorlite.internal.sql.write;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether a commit group stays open for clients that are expected to write again soon, although no writer is
 * queued for the write lock.
 *
 * <p>A database replicates one group at a time. A fixed set of busy clients, such as a saturated connection pool, would
 * split into several groups that take turns, and each transaction would wait for all of them. With the delay, these
 * clients share one group. The delay ends when as many transactions have finished as were in the previous group or
 * queued behind it, or when no writer has called for as long as that group took to replicate. A lone writer is never
 * delayed.
 *
 * <p>If transactions arrive independently of earlier commits, a delay only adds latency. The expected writers then fail
 * to arrive, or more writers queue during replication. Both count as a <i>miss</i>, and repeated misses suspend the
 * delay, with exponential backoff.
 *
 * <p>Not thread-safe.
 */
final class CommitDelay {
    /** The longest delay, counted from the moment when the previous group was applied. */
    static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The amount subtracted from {@code credit} for a miss: a delay after which expected writers were missing or
     * further writers were queued. Any other delay (a hit) adds 1, so delaying stays in use if over two thirds of the
     * delays are hits.
     */
    private static final int MISS_COST = 2;

    /**
     * The value of {@code credit} at the start, and after delaying was suspended. It tolerates a few useless delays in
     * the first commit groups, in which not all writers are known yet.
     */
    private static final int TRIAL_CREDIT = 3 * MISS_COST;

    private static final int CREDIT_MAX = 16;
    private static final int SUSPENDED_GROUPS_MIN = 8;
    private static final int SUSPENDED_GROUPS_MAX = 1_024;

    private final LongSupplier nanoClock;

    private int expected; // the number of transactions that the open group waits for
    private long appliedNanos;
    private long replicationNanos; // time between sealing and applying the previous commit group
    private long activeNanos; // when a writer's call last ended, or a commit group was last applied
    private boolean delayed; // whether the open or sealed group has been delayed
    private long sealedNanos;

    private int credit = TRIAL_CREDIT;
    private int suspendedGroups; // the number of groups that remain to be sealed without a delay
    private int nextSuspension = SUSPENDED_GROUPS_MIN;

    CommitDelay(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Returns how much longer the open group may be delayed; 0 if it must be sealed as soon as the queue is empty. */
    long remainingNanos() {
        long nowNanos = nanoClock.getAsLong();
        long remaining = Math.min(activeNanos + replicationNanos - nowNanos, appliedNanos + NANOS_MAX - nowNanos);
        return expected > 1 ? Math.max(0, remaining) : 0;
    }

    /**
     * Returns whether a commit group with {@code size} finished transactions stays open to wait for more writers. If
     * so, marks the group as delayed.
     */
    boolean holdsOpen(int size) {
        boolean holds = size < expected && remainingNanos() > 0;
        delayed |= holds;
        return holds;
    }

    /**
     * Records that a writing client's call has ended. This shows that the clients for which the commit group stays open
     * are still active.
     */
    void callEnded() {
        activeNanos = nanoClock.getAsLong();
    }

    /** Stops holding the current commit group open for further writers. */
    void cancel() {
        expected = 0;
        delayed = false;
    }

    void sealed() {
        sealedNanos = nanoClock.getAsLong();
    }

    /**
     * Plans the delay of the next group, after the sealed group has been applied.
     *
     * @param size the number of transactions in the applied group
     * @param queued the number of transactions that wait for the write lock
     */
    void applied(int size, int queued) {
        if (delayed) {
            score(size >= expected && queued == 0);
        }
        cancel();
        if (suspendedGroups > 0) {
            suspendedGroups--;
        } else {
            expected = size + queued;
            appliedNanos = nanoClock.getAsLong();
            activeNanos = appliedNanos;
            replicationNanos = appliedNanos - sealedNanos;
        }
    }

    private void score(boolean hit) {
        credit = Math.min(CREDIT_MAX, credit + (hit ? 1 : -MISS_COST));
        if (credit == CREDIT_MAX) {
            nextSuspension = SUSPENDED_GROUPS_MIN;
        } else if (credit <= 0) {
            credit = TRIAL_CREDIT;
            suspendedGroups = nextSuspension;
            nextSuspension = Math.min(SUSPENDED_GROUPS_MAX, 2 * nextSuspension);
        }
    }
}
