package io.quorlite.sql;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that depend on the outcome of the open or proposed commit group: those that finished in it, whose
 * clients are waiting, and those that were preempted after seeing its changes. Guarded by the lock of
 * {@link WriterTurns}.
 */
final class UntoldTurns {
    private List<Turn> waiting = new ArrayList<>();
    private List<Turn> undone = new ArrayList<>();

    void add(Turn turn) {
        waiting.add(turn);
    }

    /** Records a preempted transaction whose client may have seen uncommitted changes of the group. */
    void saw(Turn turn) {
        if (turn.seen != Turn.Seen.UNDECIDED) {
            turn.seen = Turn.Seen.UNDECIDED;
            undone.add(turn);
        }
    }

    /** Returns whether this is the first waiting transaction, which is responsible for closing the group on time. */
    boolean isFirst(Turn turn) {
        return !waiting.isEmpty() && waiting.get(0) == turn;
    }

    /** Removes a transaction whose client has stopped waiting, and wakes the first of the remaining ones. */
    void remove(Turn turn) {
        waiting.remove(turn);
        if (!waiting.isEmpty()) {
            waiting.get(0).news.signal();
        }
    }

    /**
     * Reports the group's outcome to all dependent transactions.
     *
     * @param refused the failure, or null if the group was committed
     */
    void settle(@Nullable SqlFailure refused) {
        for (Turn turn : waiting) {
            turn.refused = refused;
            turn.settled = true;
            turn.news.signal();
        }
        for (Turn turn : undone) {
            turn.seen = refused == null ? Turn.Seen.KEPT : Turn.Seen.LOST;
        }
        waiting = new ArrayList<>();
        undone = new ArrayList<>();
    }
}
