package io.quorlite.replication;

/**
 * A member's Raft status.
 *
 * @param leaderId the leader's id, or 0 if none is known
 * @param commitIndex the highest index known to be committed
 * @param lastIndex the last index in this member's log
 */
public record ReplicationStatus(long memberId, Role role, long term, long leaderId, long commitIndex, long lastIndex) {
    /** A member's current Raft role. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        LEARNER,
        STOPPED
    }

    public boolean isLeader() {
        return role == Role.LEADER;
    }

    /** Returns a one-line summary for messages and logs. */
    @Override
    public String toString() {
        String leader = isLeader() ? "" : leaderId == 0 ? " without a leader" : " of " + Member.hex(leaderId);
        return "member " + Member.hex(memberId) + " is " + role + leader + " in term " + term + ", committed "
                + commitIndex + " of " + lastIndex + " entries";
    }
}
