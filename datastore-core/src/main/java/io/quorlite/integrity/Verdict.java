package io.quorlite.integrity;

/** What a comparison of the members' hashes says of their leader's data. The order is part of what members tell each other. */
public enum Verdict {
    /** No majority is known to have the same, and nobody to differ. */
    UNKNOWN,

    /** A quorum has the same data, or all other voters are corrupt; and every member that differs is known to have diverged. */
    SOUND,

    /** Members have applied different things, and it is not known for certain who is right; or it is known, and not the leader. */
    DIFFERENT
}
