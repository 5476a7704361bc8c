package io.quorlite.agent.recover;

import io.quorlite.datastore.LogPosition;
import java.util.List;

/**
 * The end position of a stopped member's Raft log, in the form that {@code recover inspect} writes for comparison on
 * another host.
 *
 * @param clusterId 16 hexadecimal digits, as is {@code memberId}
 * @param members the names of the members in this member's configuration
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
                hex(position.clusterId()),
                hex(position.memberId()),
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

    private static String hex(long id) {
        return String.format(java.util.Locale.ROOT, "%016x", id);
    }
}
