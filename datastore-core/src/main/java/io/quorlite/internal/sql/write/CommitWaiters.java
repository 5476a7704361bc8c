package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.common.SqlFailure;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that depend on the outcome of the current commit group: the group's own transactions, and those that
 * ran after them and then left the group. Guarded by the lock of {@link WriteScheduler}.
 */
final class CommitWaiters {
    private final Set<ScheduledTransaction> dependents = new LinkedHashSet<>();

    void add(ScheduledTransaction transaction) {
        transaction.dependOnGroup();
        dependents.add(transaction);
    }

    /**
     * Returns whether {@code transaction} is the first one that waits for the group. There is no timer thread, so that
     * transaction's thread must seal the group when it is due.
     */
    boolean isFirst(ScheduledTransaction transaction) {
        return !dependents.isEmpty() && dependents.iterator().next() == transaction;
    }

    /** Removes a transaction whose client has stopped waiting, and wakes the transaction that is now the first. */
    void remove(ScheduledTransaction transaction) {
        dependents.remove(transaction);
        if (!dependents.isEmpty()) {
            dependents.iterator().next().wakeUp.signal();
        }
    }

    /**
     * Reports the commit group's outcome to every transaction that depends on the group, and wakes their threads.
     *
     * @param failure the failure, or null if the group was committed
     */
    void settle(@Nullable SqlFailure failure) {
        for (ScheduledTransaction transaction : dependents) {
            transaction.groupDecided(failure);
            transaction.wakeUp.signal();
        }
        dependents.clear();
    }
}
