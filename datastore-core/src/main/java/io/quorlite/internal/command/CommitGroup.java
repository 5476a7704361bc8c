package io.quorlite.internal.command;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A commit group: transactions of one SQL database that the leader ran in sequence and that are committed together in
 * one log entry. {@code sequence} and {@code baseHash} identify the database state on which the leader ran them; on any
 * other state the group is a no-op.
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
        implements Command {
    public CommitGroup {
        transactions = List.copyOf(transactions);
    }

    /**
     * Extracts the commit group from a committed command, unwrapping an {@link Command.InTerm} command if its term
     * matches.
     *
     * @param term the Raft term of the log entry that contains {@code command}
     * @return null if the command is not a commit group, or is valid only in another term
     */
    public static @Nullable CommitGroup in(Command command, long term) {
        Command unwrapped = command instanceof InTerm bound && bound.term() == term ? bound.command() : command;
        return unwrapped instanceof CommitGroup group ? group : null;
    }

    /**
     * Returns whether {@code other} is the same commit group (SQL transactions that share one log entry), for example a
     * copy read back from the log. The transactions' random seeds distinguish groups that are otherwise equal.
     */
    public boolean isSame(CommitGroup other) {
        return sequence == other.sequence
                && baseHash == other.baseHash
                && resultHash == other.resultHash
                && seeds().equals(other.seeds());
    }

    private List<Long> seeds() {
        return transactions.stream().map(SqlTransaction::seed).toList();
    }
}
