package io.quorlite.internal.integrity;

/**
 * The result of comparing the members' hashes, with respect to the leader's data. Members exchange the ordinals, so the
 * order must not change.
 */
public enum HashVerdict {
    /**
     * The hash comparison is inconclusive. No majority is known to agree with the leader, but there is also no evidence
     * against the leader: any member that differs is proven to be the wrong one.
     */
    UNKNOWN,

    /**
     * The leader's data is confirmed: a quorum has the same data, or all other voters are corrupt. Any member whose
     * hash differs is proven to be the wrong one.
     */
    SOUND,

    /** Members have diverged, and either it is not proven which one is right or the leader is proven wrong. */
    DIFFERENT
}
