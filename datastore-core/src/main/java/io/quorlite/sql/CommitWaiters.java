package io.quorlite.sql;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that depend on the outcome of the open or proposed commit group: those that finished in it, whose
 * clients are waiting, and those that were preempted after seeing its changes. Guarded by the lock of
 * {@link WriteScheduler}.
 */
final class CommitWaiters {
    private List<ScheduledTransaction> waiting = new ArrayList<>();
    private List<ScheduledTransaction> preempted = new ArrayList<>();

    void add(ScheduledTransaction turn) {
        waiting.add(turn);
    }

    /** Records a preempted transaction whose client may have seen uncommitted changes of the group. */
    void addPreempted(ScheduledTransaction turn) {
        if (turn.seen != ScheduledTransaction.Seen.UNDECIDED) {
            turn.seen = ScheduledTransaction.Seen.UNDECIDED;
            preempted.add(turn);
        }
    }

    /** Returns whether this is the first waiting transaction, which is responsible for closing the group on time. */
    boolean isFirst(ScheduledTransaction turn) {
        return !waiting.isEmpty() && waiting.get(0) == turn;
    }

    /** Removes a transaction whose client has stopped waiting, and wakes the first of the remaining ones. */
    void remove(ScheduledTransaction turn) {
        waiting.remove(turn);
        if (!waiting.isEmpty()) {
            waiting.get(0).wakeUp.signal();
        }
    }

    /**
     * Reports the group's outcome to all dependent transactions.
     *
     * @param refused the failure, or null if the group was committed
     */
    void settle(@Nullable SqlFailure refused) {
        for (ScheduledTransaction turn : waiting) {
            turn.commitFailure = refused;
            turn.settled = true;
            turn.wakeUp.signal();
        }
        for (ScheduledTransaction turn : preempted) {
            turn.seen = refused == null ? ScheduledTransaction.Seen.KEPT : ScheduledTransaction.Seen.LOST;
        }
        waiting = new ArrayList<>();
        preempted = new ArrayList<>();
    }
}
