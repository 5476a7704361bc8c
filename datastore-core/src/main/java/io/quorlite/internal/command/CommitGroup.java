package io.quorlite.internal.command;

import java.util.List;

/**
 * A commit group in the form of statements, which every member executes. Only the logs of an earlier release have this
 * form; see {@link PageChunk}. {@code sequence} and {@code baseHash} identify the database state on which the leader
 * ran them; on any other state the group is a no-op.
 *
 * @param database the id of the database
 * @param sequence the previous commit group's sequence number plus one
 * @param baseHash the cumulative hash of all statement results before this group
 * @param resultHash the cumulative hash including this group's results
 * @param singleTransaction whether the group is a single transaction whose commit can fail, because constraints are
 *     checked at commit
 * @param foreignKeysOff whether foreign key checks and actions are disabled for the group
 * @param timeMillis the leader's clock when the group began
 */
public record CommitGroup(
        long database,
        long sequence,
        long baseHash,
        long resultHash,
        boolean singleTransaction,
        boolean foreignKeysOff,
        long timeMillis,
        List<SqlTransaction> transactions)
        implements SqlEntry {
    public CommitGroup {
        transactions = List.copyOf(transactions);
    }

    @Override
    public boolean isLast() {
        return true;
    }
}
