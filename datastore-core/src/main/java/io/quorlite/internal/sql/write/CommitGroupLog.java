package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.sql.storage.SqlDatabases;

/**
 * The interface through which the leader proposes commit groups (SQL transactions that share one log entry) to the Raft
 * log.
 */
public interface CommitGroupLog {
    /**
     * Proposes a commit group (a batch of SQL transactions) without blocking. If it is committed, it is delivered to
     * {@link SqlDatabases#apply}.
     *
     * @param term the term in which this member built the group; in an entry of any other term the group must have no
     *     effect
     * @param onLost run once it is certain that the group will never be committed; may run on any thread, even within
     *     this call
     */
    void propose(CommitGroup group, long term, Runnable onLost);
}
