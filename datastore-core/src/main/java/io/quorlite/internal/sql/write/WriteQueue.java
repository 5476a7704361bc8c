package io.quorlite.internal.sql.write;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The policy of a database's write lock: which transaction runs next, and when the open commit group is sealed. It only
 * decides; {@link WriteState} carries the decisions out. Not thread-safe.
 *
 * <p>Transactions get the lock in arrival order, and keep it until they end, as in SQLite. A transaction leaves the
 * commit group early in three ways:
 *
 * <ul>
 *   <li>It is <i>evicted</i>, so that the finished transactions of the group can commit. It keeps the lock, and is
 *       replayed first in the next group. That replay sees the same data, so it gives the same results.
 *   <li>It is <i>preempted</i> if its client is idle for seconds while other transactions wait. It loses the lock, so
 *       its replay can end in a conflict.
 *   <li>It <i>lends</i> the lock to another transaction of its client's thread, which would otherwise wait for itself.
 *       That transaction runs at once and returns the lock, so only its changes can cause a conflict.
 * </ul>
 */
final class WriteQueue {
    /** How long a client may be idle with the write lock while other transactions wait. */
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The idle limit of a transaction that began with {@code BEGIN IMMEDIATE}, or that cannot be replayed. */
    static final long LONG_IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a transaction waits for the write lock while one other transaction keeps it. */
    static final long LOCK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The wait for one holder of the write lock that is logged. */
    static final long LONG_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The longest time for which finished transactions wait for further ones to share their commit group. */
    static final long GROUP_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long finished transactions wait for an idle client, unless replaying its transaction would take longer. */
    static final long GROUP_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The next action on the write lock or on the open commit group. */
    enum Step {
        /** Nothing is due. */
        WAIT,
        /** Let the {@link #grantee} use the write connection. */
        GRANT,
        /** Roll back the transaction that holds the write lock, but let it keep the lock. */
        EVICT,
        /** Roll back the transaction that holds the write lock, and release its lock. */
        PREEMPT,
        /** Close the open commit group, and propose it. */
        SEAL,
        /** Roll back the open commit group, which has no finished transaction. */
        DISCARD
    }

    private final LongSupplier nanoClock;
    private final CommitDelay delay;
    private final ArrayDeque<ScheduledTransaction> waiting = new ArrayDeque<>();

    private @Nullable ScheduledTransaction holder;
    private boolean reported; // whether a long wait for this holder was logged
    private long grantedNanos; // when the lock last changed hands
    private boolean holderCalling; // whether the holder's client is in a call
    private long callNanos; // when the lock holder's current call began, or its latest call ended
    private long replayNanos; // replay cost: total time of the lock holder's calls in this group

    private boolean groupWaiting; // whether the open commit group has a finished transaction
    private long groupDueNanos;

    WriteQueue(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.delay = new CommitDelay(nanoClock);
        this.grantedNanos = nanoClock.getAsLong();
    }

    /**
     * Decides the next step. The write connection must be unused, and no commit group may be sealed.
     *
     * @param groupOpen whether a commit group is open
     * @param finished the number of finished transactions in that group
     * @param full whether that group admits no more transactions
     */
    Step next(boolean groupOpen, int finished, boolean full) {
        if (holder != null) {
            return nextForHolder(holder, finished > 0);
        }
        ScheduledTransaction first = waiting.peek();
        if (finished == 0) {
            return groupOpen && (first == null || full) ? Step.DISCARD : first == null ? Step.WAIT : Step.GRANT;
        }
        if (full || isGroupOverdue()) {
            return Step.SEAL;
        }
        if (first != null) {
            return first.isExclusive() ? Step.SEAL : Step.GRANT;
        }
        return delay.holdsOpen(finished) ? Step.WAIT : Step.SEAL;
    }

    private Step nextForHolder(ScheduledTransaction holding, boolean delaysOthers) {
        if (delaysOthers && holding.execution() == null) {
            return Step.SEAL;
        }
        if (delaysOthers && (isGroupOverdue() || idleNanos() >= Math.max(GROUP_IDLE_NANOS, replayNanos))) {
            return Step.EVICT;
        }
        if (holderCalling) {
            return Step.GRANT;
        }
        if (!delaysOthers && hasBorrower(holding)) {
            return Step.PREEMPT;
        }
        boolean isCostly = holding.settings.immediate() || !holding.transcript.isReplayable();
        return !delaysOthers && !waiting.isEmpty() && idleNanos() >= (isCostly ? LONG_IDLE_NANOS : IDLE_NANOS)
                ? Step.PREEMPT
                : Step.WAIT;
    }

    private boolean hasBorrower(ScheduledTransaction holding) {
        ScheduledTransaction first = waiting.peek();
        return first != null && first.lender == holding;
    }

    private long idleNanos() {
        return holderCalling ? 0 : nanoClock.getAsLong() - callNanos;
    }

    /** Returns whether the finished transactions of the open commit group have waited long enough. */
    boolean isGroupOverdue() {
        return groupWaiting && nanoClock.getAsLong() - groupDueNanos >= 0;
    }

    /**
     * Returns the time after which {@link #next} must be called again while finished transactions wait in the open
     * group.
     */
    long groupPollNanos() {
        long delayNanos = delay.remainingNanos();
        return delayNanos > 0 ? Math.min(delayNanos, GROUP_IDLE_NANOS) : GROUP_IDLE_NANOS;
    }

    /** Returns true once for each holder that has kept another transaction waiting for {@link #LONG_WAIT_NANOS}. */
    boolean reportsLongWait(ScheduledTransaction transaction, long sinceNanos) {
        boolean reports = !reported && hasWaited(transaction, sinceNanos, LONG_WAIT_NANOS);
        reported |= reports;
        return reports;
    }

    /** Returns whether a transaction that has waited for the lock since {@code sinceNanos} must give up. */
    boolean hasTimedOut(ScheduledTransaction transaction, long sinceNanos) {
        return hasWaited(transaction, sinceNanos, LOCK_TIMEOUT_NANOS);
    }

    private boolean hasWaited(ScheduledTransaction transaction, long sinceNanos, long nanos) {
        if (holder == null || holder == transaction) {
            return false;
        }
        long nowNanos = nanoClock.getAsLong();
        return Math.min(nowNanos - sinceNanos, nowNanos - grantedNanos) >= nanos;
    }

    /**
     * Returns the transaction that may use the write connection on {@link Step#GRANT}: the holder of the write lock, or
     * else the first queued transaction; null if there is none.
     */
    @Nullable ScheduledTransaction grantee() {
        return holder != null ? holder : waiting.peek();
    }

    @Nullable ScheduledTransaction holder() {
        return holder;
    }

    /** Returns the transactions that wait for the lock, without the holder. */
    Collection<ScheduledTransaction> waiting() {
        return Collections.unmodifiableCollection(waiting);
    }

    /** Returns whether the transaction that holds the write lock has a client call in progress. */
    boolean isHolderCalling() {
        return holder != null && holderCalling;
    }

    /** Records that a client's call needs the write connection. */
    void request(ScheduledTransaction transaction) {
        if (holder == transaction) {
            holderCalling = true;
        } else if (holder != null
                && !transaction.permit().threadTag().isEmpty()
                && transaction.permit().threadTag().equals(holder.permit().threadTag())) {
            transaction.lender = holder;
            waiting.addFirst(transaction);
        } else {
            waiting.add(transaction);
        }
    }

    /**
     * Records that a call has stopped waiting for the write connection. If the call's transaction holds the write lock,
     * it keeps the lock.
     */
    void withdraw(ScheduledTransaction transaction) {
        if (holder == transaction) {
            holderCalling = false;
            callNanos = nanoClock.getAsLong();
        } else {
            waiting.remove(transaction);
            transaction.lender = null;
        }
    }

    /** Records that the {@link #grantee} begins to use the write connection. */
    void granted() {
        callNanos = nanoClock.getAsLong();
        if (holder == null) {
            holder = waiting.remove();
            holderCalling = true;
            grantedNanos = callNanos;
            reported = false;
        }
        if (holder.execution() == null) {
            replayNanos = 0;
        }
    }

    /**
     * Records the end of the holder's call, and returns its duration in nanoseconds.
     *
     * @param finished the number of finished transactions in the open commit group
     */
    long callEnded(int finished) {
        long nowNanos = nanoClock.getAsLong();
        long workNanos = nowNanos - callNanos;
        holderCalling = false;
        callNanos = nowNanos;
        replayNanos += workNanos;
        delay.callEnded();
        if (finished > 0 && !groupWaiting) {
            groupWaiting = true;
            groupDueNanos = nowNanos + GROUP_WAIT_NANOS;
        }
        return workNanos;
    }

    /** Takes the lock from a transaction, if it has the lock. A borrowed lock returns to its lender. */
    void release(ScheduledTransaction transaction) {
        if (holder == transaction) {
            boolean lends = hasBorrower(transaction);
            transaction.transcript.preempted(lends); // matters only if the transaction continues
            if (lends) {
                holder = null;
                return;
            }
            ScheduledTransaction lender = transaction.lender;
            transaction.lender = null;
            holder = lender != null && lender.isOpen() && !waiting.contains(lender) ? lender : null;
            holderCalling = false;
        }
    }

    /**
     * Ends the open commit group's wait for more transactions, so that the group is due to be sealed if it has a
     * finished transaction.
     */
    void expireGroup() {
        groupDueNanos = nanoClock.getAsLong();
        delay.cancel();
    }

    void groupSealed() {
        groupWaiting = false;
        delay.sealed();
    }

    /** Records that the open commit group was rolled back. */
    void groupDiscarded() {
        groupWaiting = false;
    }

    /** Records that this member's commit group of {@code size} transactions was applied. */
    void groupApplied(int size) {
        delay.applied(size, waiting.size() + (holder == null ? 0 : 1));
    }
}
