package io.quorlite.internal.raft.membership;

/**
 * The lifecycle state of a member ID. It only advances in declaration order, so merging by maximum is correct in
 * whatever order updates arrive. The ordinals are part of the stored format.
 */
public enum MembershipState {
    /**
     * The initial state: the member's ID is in the registry. The member may be in the cluster, be about to join, or
     * have failed to join.
     */
    KNOWN,

    /**
     * The member has been in the cluster and is meant to stay. A promotion or demotion takes it out of the
     * configuration temporarily, and the leader adds it back if that was interrupted.
     */
    JOINED,

    /** The member's removal has begun. It becomes {@code REMOVED} once it is out of the configuration. */
    LEAVING,

    /** The member was removed. Its ID is never reused. */
    REMOVED;

    MembershipState max(MembershipState other) {
        return compareTo(other) >= 0 ? this : other;
    }

    static MembershipState of(int ordinal) {
        if (ordinal < 0 || ordinal >= values().length) {
            throw new IllegalArgumentException("unknown membership state: " + ordinal);
        }
        return values()[ordinal];
    }
}
