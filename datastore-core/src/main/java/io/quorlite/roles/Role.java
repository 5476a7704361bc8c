package io.quorlite.roles;

/** A member's role in the cluster. In Raft terms, standbys and spares are both learners. */
public enum Role {
    /** A member that votes and counts toward the quorum. */
    VOTER,
    /** A learner that is kept ready to replace a voter, and is preferred over spares for promotion. */
    STANDBY,
    /**
     * A learner beyond the target number of standbys. It is promoted to voter only if no equally suitable standby is
     * available.
     */
    SPARE
}
