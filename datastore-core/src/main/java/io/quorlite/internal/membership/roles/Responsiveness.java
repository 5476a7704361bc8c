package io.quorlite.internal.membership.roles;

/** How quickly a member's disk and apply thread have recently finished their work, from worst to best. */
public enum Responsiveness {
    /** The member did not respond to the leader's query. */
    UNKNOWN,
    STALLED,
    /** The member applies entries, but its backlog is so old that it would count as stalled on a leader. */
    BACKLOGGED,
    SLOW,
    PROMPT;

    public boolean isAtLeast(Responsiveness other) {
        return compareTo(other) >= 0;
    }
}
