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
     * Waits until this member's replica of the database can accept a write. Needs no read index: a write transaction's
     * reads are checked for staleness when the transaction ends.
     */
    default void awaitWritable() throws SqlFailure {}
}
