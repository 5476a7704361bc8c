package io.quorlite.internal.raft.jraft;

/**
 * Restrictions on a member's part in elections beyond SOFAJRaft's rules, which assume that the log never loses entries.
 * Called on event loops and timer threads; must not block.
 */
public interface VotingPolicy {
    /** The policy that adds no restrictions to SOFAJRaft's rules. */
    VotingPolicy UNRESTRICTED = new VotingPolicy() {
        @Override
        public boolean mayVoteFor(long lastTerm, long lastIndex) {
            return true;
        }

        @Override
        public boolean mayStand() {
            return true;
        }
    };

    /** Returns whether this member may vote for a candidate whose last entry has the given term and index. */
    boolean mayVoteFor(long lastTerm, long lastIndex);

    /** Returns whether this member may be a candidate. */
    boolean mayStand();

    /**
     * Returns whether this member is the leader, in which case it must deny pre-votes. SOFAJRaft's own check is not
     * enough: it lets a leader grant pre-votes if one follower has not responded recently, for example while that
     * follower restarts. Denying them is safe, because a leader that really loses its quorum steps down anyway.
     */
    default boolean leads() {
        return false;
    }

    /**
     * Returns whether to grant a pre-vote to a candidate that this member does not know as a voter. SOFAJRaft rejects
     * all such candidates, including one that was promoted while this member was down and is needed to elect any
     * leader. This is safe because a pre-vote is not binding, and SOFAJRaft still decides the real vote.
     */
    default boolean grantsPreVoteToUnknown(long candidateId, long lastTerm, long lastIndex) {
        return false;
    }

    /** Called before this member starts an election at the leader's request. */
    default void electionRequested() {}
}
