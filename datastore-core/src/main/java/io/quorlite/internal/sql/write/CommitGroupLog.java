package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlEntry;

/** The interface through which the leader proposes the log entries of commit groups. */
public interface CommitGroupLog {
    /**
     * Proposes an entry without blocking. If it is committed, it is delivered to {@link WriteScheduler#applyCommitted}
     * or {@link WriteScheduler#chunkCommitted}.
     *
     * @param term the term in which this member built the group; in an entry of any other term the command must have no
     *     effect
     * @param onLost run once it is certain that the command will never be committed; may run on any thread, even within
     *     this call
     */
    void propose(SqlEntry command, long term, Runnable onLost);

    /**
     * Returns whether a proposed entry may still be on its way over a slow link, so that clients should keep waiting.
     */
    default boolean isTransferring() {
        return false;
    }
}
