package io.quorlite.datastore;

/** The consistency level of a read. */
public enum ReadLevel {
    /** The read sees every write that any member acknowledged before it began. Requires a leader and a quorum. */
    LINEARIZABLE,
    /** The read sees what this member has applied, which may be stale. Requires no other member. */
    SERIALIZABLE
}
