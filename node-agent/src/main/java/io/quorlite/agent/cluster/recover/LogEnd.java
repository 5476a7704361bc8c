package io.quorlite.agent.cluster.recover;

import io.quorlite.datastore.LogPosition;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import java.util.List;

/**
 * The last term and index of a stopped member's Raft log. {@code node-agent recover inspect} writes it, so that the
 * logs of members on different hosts can be compared.
 *
 * @param clusterId 16 hexadecimal digits, as is {@code memberId}
 * @param members the names of the members in this member's Raft configuration
 */
public record LogEnd(
        String clusterId,
        String memberId,
        String name,
        long lastTerm,
        long lastIndex,
        long committedIndex,
        List<String> members) {
    public static LogEnd of(LogPosition position) {
        return new LogEnd(
                LeafIdentity.hex(position.clusterId()),
                LeafIdentity.hex(position.memberId()),
                position.name(),
                position.lastTerm(),
                position.lastIndex(),
                position.committedIndex(),
                position.members().stream().map(member -> member.name()).toList());
    }

    /**
     * Returns whether this log is at least as up to date as {@code other}, by Raft's election rule: last term first,
     * then last index.
     */
    public boolean isAtLeastAsUpToDateAs(LogEnd other) {
        return lastTerm > other.lastTerm || lastTerm == other.lastTerm && lastIndex >= other.lastIndex;
    }
}
