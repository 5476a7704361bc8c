package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.common.SqlFailure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that need to know whether the current commit group (transactions that share one log entry) commits.
 * These are the group's own transactions, whose clients are waiting in commit, and transactions that read the group's
 * uncommitted changes and then lost the write lock by preemption. Guarded by the lock of {@link WriteScheduler}.
 */
final class CommitWaiters {
    private List<ScheduledTransaction> waiting = new ArrayList<>();
    private List<ScheduledTransaction> preempted = new ArrayList<>();

    void add(ScheduledTransaction transaction) {
        waiting.add(transaction);
    }

    /**
     * Records a transaction that was preempted (rolled back to let others run) after its client may have read other
     * transactions' uncommitted changes. {@link #settle} later tells the transaction whether those changes were
     * committed.
     */
    void addPreempted(ScheduledTransaction transaction) {
        if (transaction.seen != ScheduledTransaction.Seen.UNDECIDED) {
            transaction.seen = ScheduledTransaction.Seen.UNDECIDED;
            preempted.add(transaction);
        }
    }

    /**
     * Returns whether {@code transaction} is the first one waiting for the commit group (a batch of SQL transactions).
     * There is no timer thread, so the first transaction's thread must close and propose the group when it is due.
     */
    boolean isFirst(ScheduledTransaction transaction) {
        return !waiting.isEmpty() && waiting.get(0) == transaction;
    }

    /**
     * Removes a transaction whose client has stopped waiting for its commit. Wakes the first remaining transaction,
     * whose thread is now responsible for closing the commit group (a batch of SQL transactions).
     */
    void remove(ScheduledTransaction transaction) {
        waiting.remove(transaction);
        if (!waiting.isEmpty()) {
            waiting.get(0).wakeUp.signal();
        }
    }

    /**
     * Reports the outcome of the commit group (a batch of SQL transactions) to the transactions that wait for it or
     * have read its changes.
     *
     * @param failure the failure, or null if the group was committed
     */
    void settle(@Nullable SqlFailure failure) {
        for (ScheduledTransaction transaction : waiting) {
            transaction.commitFailure = failure;
            transaction.settled = true;
            transaction.wakeUp.signal();
        }
        for (ScheduledTransaction transaction : preempted) {
            transaction.seen = failure == null ? ScheduledTransaction.Seen.KEPT : ScheduledTransaction.Seen.LOST;
        }
        waiting = new ArrayList<>();
        preempted = new ArrayList<>();
    }
}
