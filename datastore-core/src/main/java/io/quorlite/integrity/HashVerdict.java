package io.quorlite.integrity;

/**
 * The result of comparing the members' hashes, with respect to the leader's data. Members exchange the ordinals, so the
 * order must not change.
 */
public enum HashVerdict {
    /** No majority is known to agree with the leader, and there is no undecided difference. */
    UNKNOWN,

    /** A quorum has the same data, or all other voters are corrupt; and every member that differs is known to have diverged. */
    SOUND,

    /** Members have diverged, and either it is not proven which one is right or the leader is proven wrong. */
    DIFFERENT
}
