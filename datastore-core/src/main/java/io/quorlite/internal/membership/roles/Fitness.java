package io.quorlite.internal.membership.roles;

/** How well a member could serve as the leader, from worst to best. The ordinals are sent to other members. */
public enum Fitness {
    /** The member cannot win an election now. */
    INELIGIBLE("cannot win an election"),
    /** The member serves nothing until it has installed a snapshot. */
    CORRUPT("has a corrupt database"),
    /** One of the member's SQL databases needs a snapshot. */
    REPAIRING("cannot serve one of its SQL databases"),
    /** The disk is full, or an SQL database is paused for lack of space or after an error. */
    DISK_FULL("has a full disk or a paused SQL database"),
    /** The member is stopping or draining, or an operator has assigned it a role other than voter. */
    LEAVING("is stopping or is about to be demoted"),
    /** The member may remain the leader, but is a poor successor: it is starting, lagging or being upgraded. */
    RELUCTANT("is not ready to take over"),
    FIT("is fit to lead");

    private final String description;

    Fitness(String description) {
        this.description = description;
    }

    /** Returns the rest of a sentence that begins with the member's name. */
    public String description() {
        return description;
    }

    public boolean isAbove(Fitness other) {
        return compareTo(other) > 0;
    }

    /** Returns whether the member needs a snapshot, which it can only get from another leader. */
    boolean needsSnapshot() {
        return this == CORRUPT || this == REPAIRING;
    }
}
