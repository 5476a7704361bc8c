package io.quorlite.sql;

/**
 * The recent behaviour of a session's client, which determines how soon its next transactions are preempted. Used by
 * one thread at a time.
 */
final class ClientHistory {
    /**
     * The number of transactions after a conflict that may hold the write lock longer, since they probably touch the
     * same rows.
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
