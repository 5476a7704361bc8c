package io.quorlite.internal.membership.roles;

/**
 * How quickly a member's disk and apply thread have recently finished their work, from worst to best. The ordinals are
 * sent to other members.
 */
public enum Responsiveness {
    /** The member did not respond to the leader's query. */
    UNKNOWN,
    STALLED,
    SLOW,
    PROMPT;

    public boolean isAtLeast(Responsiveness other) {
        return compareTo(other) >= 0;
    }
}
