package io.quorlite.sql;

/** A barrier that blocks a read until this member has applied all entries that the read must see. */
@FunctionalInterface
public interface ReadBarrier {
    /**
     * Waits until this member has caught up.
     *
     * @throws SqlFailure if the read index is unavailable because no leader responds
     */
    void await() throws SqlFailure;

    /**
     * Waits until this member's replica is usable for a write. It need not be current, because a write's reads are
     * validated when it ends.
     */
    default void awaitWritable() throws SqlFailure {}
}
