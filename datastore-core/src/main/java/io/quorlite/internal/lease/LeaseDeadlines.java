package io.quorlite.internal.lease;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when leases expire. Only the leader keeps these deadlines, and it discards them when it steps down. An expired
 * lease is merely proposed for revocation, so no replica depends on a clock. Modelled on etcd's lessor
 * ({@code lease/lessor.go}): a lease may live longer than its TTL, but never shorter.
 *
 * <p>All times are milliseconds of a monotonic clock that the caller passes in. Callers read the clock before they take
 * the lock, so times can arrive out of order; an earlier time is treated as the latest one seen. An expired lease
 * therefore stays expired, and a renewal never moves a deadline earlier.
 *
 * <p>Thread-safe. No method blocks or invokes callbacks.
 */
public final class LeaseDeadlines {
    /** The result of {@link #renew} for an unknown lease. */
    public static final long UNKNOWN = 0;

    /**
     * The result of {@link #renew} for an expired lease. The caller should respond after the lease has been revoked.
     */
    public static final long EXPIRED = -1;

    /** The result of {@link #renew} and {@link #remainingSeconds} while this member is not the leader. */
    public static final long NOT_LEADING = -2;

    /**
     * The result of {@link #renew} if the Raft log holds a lease checkpoint (a recorded remaining TTL) below the full
     * TTL. The caller must replicate a checkpoint of 0, which clears it, and then call {@link #renewAfterReset}.
     */
    public static final long CHECKPOINTED = -3;

    /**
     * The result of {@link #renew} while the leader is about to propose a checkpoint of the lease's remaining TTL. The
     * caller should retry shortly.
     */
    public static final long CHECKPOINTING = -4;

    /** The delay after which an expired lease is reported again, in case the proposal to revoke it was lost. */
    private static final long RETRY_MILLIS = 3_000;

    /** The interval between checkpoints of a lease's remaining time. Only leases with a longer TTL are checkpointed. */
    private static final long CHECKPOINT_INTERVAL_MILLIS = 5 * 60 * 1_000;

    /**
     * The maximum rate of lease expiries that a new leader schedules; it postpones the excess. This is three quarters
     * of etcd's limit of 1,000 revocations per second.
     */
    private static final int EXPIRIES_PER_SECOND_MAX = 750;

    private static final Comparator<Deadline> BY_NEXT_CHECK =
            Comparator.comparingLong((Deadline d) -> d.nextCheckMillis).thenComparingLong(d -> d.id);
    private static final Comparator<Deadline> BY_CHECKPOINT =
            Comparator.comparingLong((Deadline d) -> d.checkpointMillis).thenComparingLong(d -> d.id);

    private final TreeMap<Long, Deadline> deadlines = new TreeMap<>();
    private final TreeSet<Deadline> byNextCheck = new TreeSet<>(BY_NEXT_CHECK);
    private final TreeSet<Deadline> byCheckpoint = new TreeSet<>(BY_CHECKPOINT);
    private boolean leading;
    private long latestMillis = Long.MIN_VALUE; // the latest time passed in so far

    /**
     * Starts tracking {@code leases} when this member becomes the leader. Each lease gets the remaining time that an
     * earlier leader recorded in the Raft log, or its full TTL if none was recorded. {@code extendMillis} is added in
     * both cases, because clients may have been unable to renew during the leader change.
     */
    public synchronized void promote(Collection<Lease> leases, long givenMillis, long extendMillis) {
        long nowMillis = latest(givenMillis);
        clear();
        leading = true;
        for (Lease lease : leases) {
            long seconds = lease.remainingSeconds() > 0 ? lease.remainingSeconds() : lease.ttlSeconds();
            start(lease, nowMillis, nowMillis + seconds * 1_000 + extendMillis);
        }
        spread();
    }

    /** Discards all deadlines when this member stops being the leader. */
    public synchronized void demote() {
        clear();
        leading = false;
    }

    /** Starts the deadline of a newly granted lease. Does nothing unless this member is the leader. */
    public synchronized void granted(Lease lease, long givenMillis) {
        long nowMillis = latest(givenMillis);
        if (leading) {
            forget(deadlines.get(lease.id()));
            start(lease, nowMillis, nowMillis + lease.ttlSeconds() * 1_000);
        }
    }

    /** Removes the deadline of a revoked lease. */
    public synchronized void revoked(long leaseId) {
        forget(deadlines.get(leaseId));
    }

    /**
     * Renews a lease for its full TTL. Does not renew if a shorter remaining TTL has been, or is being, checkpointed in
     * the Raft log, because the next leader would use that value and expire the lease early. On {@link #CHECKPOINTED}
     * the caller clears the checkpoint by proposing a remaining TTL of 0, and calls {@link #renewAfterReset} after that
     * is applied.
     *
     * @return the full TTL in seconds, or {@link #UNKNOWN}, {@link #EXPIRED}, {@link #NOT_LEADING},
     *     {@link #CHECKPOINTED} or {@link #CHECKPOINTING}
     */
    public synchronized long renew(long leaseId, long givenMillis) {
        long nowMillis = latest(givenMillis);
        Deadline deadline = deadlines.get(leaseId);
        if (deadline != null
                && deadline.checkpointed
                && !deadline.checkpointPending
                && deadline.expiryMillis > nowMillis) {
            byCheckpoint.remove(deadline); // prevents a new checkpoint while the caller clears the old one and renews
            return CHECKPOINTED;
        }
        return restart(deadline, nowMillis);
    }

    /**
     * Completes a renewal for which {@link #renew} returned {@link #CHECKPOINTED}, after the caller has cleared the
     * lease's checkpointed remaining TTL through the Raft log.
     *
     * @return the full TTL in seconds, or {@link #UNKNOWN}, {@link #EXPIRED}, {@link #NOT_LEADING} or
     *     {@link #CHECKPOINTING}
     */
    public synchronized long renewAfterReset(long leaseId, long givenMillis) {
        long nowMillis = latest(givenMillis);
        return restart(deadlines.get(leaseId), nowMillis);
    }

    private long restart(@Nullable Deadline deadline, long nowMillis) {
        if (!leading) {
            return NOT_LEADING;
        }
        if (deadline == null) {
            return UNKNOWN;
        }
        if (deadline.expiryMillis <= nowMillis) {
            return EXPIRED;
        }
        if (deadline.checkpointPending) {
            return CHECKPOINTING; // the reset could otherwise be logged before the checkpoint
        }
        if (deadline.checkpointed) {
            deadline.checkpointed = false;
            byCheckpoint.remove(deadline);
            scheduleCheckpoint(deadline, nowMillis);
        }
        expireAt(deadline, nowMillis + deadline.ttlSeconds * 1_000);
        return deadline.ttlSeconds;
    }

    /**
     * Returns a lease's remaining time in whole seconds (at least 0), {@link #EXPIRED} if there is no such lease, or
     * {@link #NOT_LEADING}.
     */
    public synchronized long remainingSeconds(long leaseId, long givenMillis) {
        long nowMillis = latest(givenMillis);
        if (!leading) {
            return NOT_LEADING;
        }
        Deadline deadline = deadlines.get(leaseId);
        return deadline == null ? EXPIRED : Math.max(0, (deadline.expiryMillis - nowMillis) / 1_000);
    }

    /**
     * Returns the ids of up to {@code limit} leases that are due for revocation, earliest first. A lease is returned
     * again a few seconds later if it still exists.
     */
    public synchronized List<Long> expired(long givenMillis, int limit) {
        long nowMillis = latest(givenMillis);
        List<Long> expired = new ArrayList<>();
        while (expired.size() < limit && !byNextCheck.isEmpty() && byNextCheck.first().nextCheckMillis <= nowMillis) {
            Deadline deadline = byNextCheck.first();
            expired.add(deadline.id);
            scheduleExpiryCheck(deadline, nowMillis + RETRY_MILLIS);
        }
        return expired;
    }

    /**
     * Returns up to {@code limit} leases that are due for a checkpoint (recording the remaining TTL in the Raft log),
     * and schedules their next checkpoint. Each returned lease carries its current {@link Lease#remainingSeconds()}.
     * These leases cannot be renewed until the caller calls {@link #checkpointsProposed}.
     */
    public synchronized List<Lease> dueCheckpoints(long givenMillis, int limit) {
        long nowMillis = latest(givenMillis);
        List<Lease> due = new ArrayList<>();
        while (due.size() < limit && !byCheckpoint.isEmpty() && byCheckpoint.first().checkpointMillis <= nowMillis) {
            Deadline deadline = byCheckpoint.first();
            byCheckpoint.remove(deadline);
            // Round up: the checkpoint must not be less than the actual remaining time.
            long remainingSeconds = (deadline.expiryMillis - nowMillis + 999) / 1_000;
            if (remainingSeconds > 0 && remainingSeconds < deadline.ttlSeconds) {
                deadline.checkpointed = true;
                deadline.checkpointPending = true;
                due.add(new Lease(deadline.id, deadline.ttlSeconds, remainingSeconds));
            }
            scheduleCheckpoint(deadline, nowMillis);
        }
        return due;
    }

    /**
     * Reports that the checkpoints from {@link #dueCheckpoints} were proposed or abandoned, so any later proposal
     * follows them in the log. The leases can then be renewed again.
     */
    public synchronized void checkpointsProposed(Collection<Lease> due) {
        for (Lease lease : due) {
            Deadline deadline = deadlines.get(lease.id());
            if (deadline != null) {
                deadline.checkpointPending = false;
            }
        }
    }

    /**
     * Returns the lease ids ordered by expiry, earliest first. Leases without a deadline come last and keep their
     * order; on a follower, that is all leases.
     */
    public List<Long> byExpiry(List<Long> leaseIds) {
        record Expiry(long id, long millis) {}
        List<Expiry> expiries = new ArrayList<>(leaseIds.size());
        for (long id : leaseIds) {
            expiries.add(new Expiry(id, expiryMillis(id))); // takes the lock once per lease, so renewals can proceed
        }
        expiries.sort(Comparator.comparingLong(Expiry::millis));
        return expiries.stream().map(Expiry::id).toList();
    }

    private synchronized long expiryMillis(long leaseId) {
        Deadline deadline = deadlines.get(leaseId);
        return deadline == null ? Long.MAX_VALUE : deadline.expiryMillis;
    }

    public synchronized boolean isLeading() {
        return leading;
    }

    private long latest(long givenMillis) {
        latestMillis = Math.max(latestMillis, givenMillis);
        return latestMillis;
    }

    private void clear() {
        deadlines.clear();
        byNextCheck.clear();
        byCheckpoint.clear();
    }

    private void start(Lease lease, long nowMillis, long expiryMillis) {
        Deadline deadline = new Deadline(lease.id(), lease.ttlSeconds(), expiryMillis);
        deadline.checkpointed = lease.remainingSeconds() > 0;
        deadlines.put(deadline.id, deadline);
        byNextCheck.add(deadline);
        scheduleCheckpoint(deadline, nowMillis);
    }

    private void forget(@Nullable Deadline deadline) {
        if (deadline != null) {
            deadlines.remove(deadline.id);
            byNextCheck.remove(deadline);
            byCheckpoint.remove(deadline);
        }
    }

    private void expireAt(Deadline deadline, long expiryMillis) {
        deadline.expiryMillis = expiryMillis;
        scheduleExpiryCheck(deadline, expiryMillis);
    }

    /**
     * Sets the time at which a lease is next checked for expiry. That time is the sort key of {@code byNextCheck}, so
     * the deadline is removed from that set before the change and added again after it.
     */
    private void scheduleExpiryCheck(Deadline deadline, long checkMillis) {
        byNextCheck.remove(deadline);
        deadline.nextCheckMillis = checkMillis;
        byNextCheck.add(deadline);
    }

    private void scheduleCheckpoint(Deadline deadline, long nowMillis) {
        if (deadline.ttlSeconds * 1_000 > CHECKPOINT_INTERVAL_MILLIS) {
            deadline.checkpointMillis = nowMillis + CHECKPOINT_INTERVAL_MILLIS;
            byCheckpoint.add(deadline);
        }
    }

    /** Postpones expiries if too many fall into one second, and preserves their order. */
    private void spread() {
        long windowMillis = Long.MIN_VALUE;
        int inWindow = 0;
        for (Deadline deadline : List.copyOf(byNextCheck)) {
            if (deadline.expiryMillis >= windowMillis + 1_000 || windowMillis == Long.MIN_VALUE) {
                windowMillis = deadline.expiryMillis;
                inWindow = 0;
            } else if (inWindow == EXPIRIES_PER_SECOND_MAX) {
                windowMillis += 1_000;
                inWindow = 0;
            }
            inWindow++;
            if (deadline.expiryMillis < windowMillis) {
                expireAt(deadline, windowMillis);
            }
        }
    }

    /**
     * The expiry and checkpoint times of one lease. {@code nextCheckMillis} and {@code checkpointMillis} are sort keys,
     * so remove the object from the corresponding sorted set before changing them.
     */
    private static final class Deadline {
        private final long id;
        private final long ttlSeconds;
        private long expiryMillis;
        private long nextCheckMillis;
        private long checkpointMillis;

        /**
         * Whether the replicated {@link LeaseTable} may hold a checkpointed remaining TTL for this lease that is
         * shorter than the full TTL.
         */
        private boolean checkpointed;

        /**
         * Whether {@link LeaseDeadlines#dueCheckpoints} has returned this lease, and its caller may not have proposed
         * the checkpoint yet.
         */
        private boolean checkpointPending;

        Deadline(long id, long ttlSeconds, long expiryMillis) {
            this.id = id;
            this.ttlSeconds = ttlSeconds;
            this.expiryMillis = expiryMillis;
            this.nextCheckMillis = expiryMillis;
        }
    }
}
