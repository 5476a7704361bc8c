package io.quorlite.datastore.internal;

/**
 * A member's role in the cluster: voter, standby or spare. Standbys and spares are both Raft learners; standbys are
 * preferred when a voter has to be replaced.
 */
public enum Role {
    /** A member that votes and counts toward the quorum. */
    VOTER,
    /**
     * A learner that is kept ready to replace a voter. It is preferred for promotion over the other learners, which are
     * called spares.
     */
    STANDBY,
    /**
     * A learner that is not needed as a standby (a learner preferred for replacing a voter), because the cluster has
     * enough standbys. A spare is promoted to voter only if no equally suitable standby is available.
     */
    SPARE
}
