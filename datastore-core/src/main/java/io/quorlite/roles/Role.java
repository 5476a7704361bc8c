package io.quorlite.roles;

/** A member's role in the cluster. In Raft terms, standbys and spares are both learners. */
public enum Role {
    /** A member that votes and counts toward the quorum. */
    VOTER,
    /** A learner that is preferred for promotion to voter. */
    STANDBY,
    /** A learner that is promoted only after comparable standbys. */
    SPARE
}
