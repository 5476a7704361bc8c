package io.quorlite.internal.sql.write;

/**
 * The recent behaviour of an SQL session's client: its idle time between calls, and its conflicts.
 * {@link WriteScheduler} uses it to decide how long the client's transactions may hold the write lock before they are
 * rolled back in favour of waiting ones. Used by one thread at a time.
 */
public final class ClientHistory {
    /**
     * After a client's transaction fails with a conflict, this many of its next transactions may hold the write lock
     * longer than usual. They probably touch the same contended rows, and would conflict again if they were preempted
     * (rolled back to let others run, then replayed).
     */
    static final int CONTENDED_TRANSACTIONS = 16;

    /** How long the client was idle before its latest call within a transaction. */
    long pauseNanos;

    private int contendedLeft;

    void recordConflict() {
        contendedLeft = CONTENDED_TRANSACTIONS;
    }

    /**
     * Records the start of a transaction. Returns whether it may hold the write lock longer because of a recent
     * conflict.
     */
    boolean nextIsContended() {
        boolean is = contendedLeft > 0;
        contendedLeft -= is ? 1 : 0;
        return is;
    }
}
