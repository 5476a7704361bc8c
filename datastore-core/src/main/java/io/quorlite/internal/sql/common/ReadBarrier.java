package io.quorlite.internal.sql.common;

/** A barrier that blocks a read until this member has applied all entries that the read must see. */
@FunctionalInterface
public interface ReadBarrier {
    /**
     * Waits until this member has applied the log up to the leader's read index.
     *
     * @throws SqlFailure if the read index is unavailable because no leader responds
     */
    void await() throws SqlFailure;

    /**
     * Starts the barrier, and returns as soon as a query may take its snapshot. On the leader, that is before a quorum
     * has confirmed the leadership, so the caller must reveal neither rows nor errors before the confirmation.
     */
    default Confirmation begin() throws SqlFailure {
        await();
        return Confirmation.NOT_NEEDED;
    }

    /**
     * Waits until this member's replica of the database can accept a write. Needs no read index: a write transaction's
     * reads are checked for staleness when the transaction ends.
     */
    default void awaitWritable() throws SqlFailure {}

    /**
     * The second half of a read barrier that {@link #begin} has started: the wait for a quorum to confirm the
     * leadership.
     */
    @FunctionalInterface
    interface Confirmation {
        Confirmation NOT_NEEDED = () -> true;

        /**
         * Waits like {@link ReadBarrier#await}. Returns false if a snapshot taken since {@link #begin} may be stale;
         * the caller then repeats its query on a new snapshot.
         */
        boolean await() throws SqlFailure;
    }
}
