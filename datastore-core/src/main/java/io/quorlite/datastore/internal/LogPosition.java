package io.quorlite.datastore.internal;

import io.quorlite.replication.Member;
import java.util.List;

/**
 * The end of a stopped member's Raft log, and the membership recorded in it.
 *
 * @param lastTerm the term of the last entry
 * @param committedIndex the highest index known to be committed; later entries may be committed too
 * @param members the latest configuration in the log
 */
public record LogPosition(
        long clusterId,
        long memberId,
        String name,
        long lastTerm,
        long lastIndex,
        long committedIndex,
        List<Member> members) {
    public LogPosition {
        members = List.copyOf(members);
    }

    /**
     * Returns whether this log is at least as up to date as {@code other}, by Raft's election rule: last term, then
     * last index.
     */
    public boolean reachesAsFarAs(LogPosition other) {
        return lastTerm > other.lastTerm || lastTerm == other.lastTerm && lastIndex >= other.lastIndex;
    }
}
