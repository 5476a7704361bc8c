package io.quorlite.agent.cluster.recover;

import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.internal.raft.history.LogHistory;
import io.quorlite.internal.raft.history.LogHistory.Ancestry;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last term and index of a stopped member's Raft log. {@code node-agent recover inspect} writes it, so that the
 * logs of members on different hosts can be compared.
 *
 * @param clusterId 16 hexadecimal digits, as is {@code memberId}
 * @param members the names of the members in this member's Raft configuration
 * @param history the {@link LogHistory#text} of the log; null in the output of release 0.6
 */
public record LogEnd(
        String clusterId,
        String memberId,
        String name,
        long lastTerm,
        long lastIndex,
        long committedIndex,
        List<String> members,
        @Nullable String history) {
    public static LogEnd of(LogPosition position, LogHistory history) {
        return new LogEnd(
                LeafIdentity.hex(position.clusterId()),
                LeafIdentity.hex(position.memberId()),
                position.name(),
                position.lastTerm(),
                position.lastIndex(),
                position.committedIndex(),
                position.members().stream().map(member -> member.name()).toList(),
                history.text());
    }

    /** Returns the runs that have written the log, as far as they are known. */
    public LogHistory runs() {
        return history == null ? LogHistory.NONE : LogHistory.parse(history);
    }

    /** Returns whether this log provably lacks an entry that {@code other} knows to be committed. */
    public boolean lacksCommitsOf(LogEnd other) {
        return lastIndex < other.committedIndex
                || runs().relationTo(other.runs().upTo(other.committedIndex)) == Ancestry.DIVERGED;
    }

    /**
     * Returns whether this log is at least as up to date as {@code other}, by Raft's election rule: last term first,
     * then last index.
     */
    public boolean isAtLeastAsUpToDateAs(LogEnd other) {
        return lastTerm > other.lastTerm || lastTerm == other.lastTerm && lastIndex >= other.lastIndex;
    }
}
