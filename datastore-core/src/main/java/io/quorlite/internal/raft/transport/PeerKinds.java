package io.quorlite.internal.raft.transport;

/** The request type numbers (kinds) of the protocol between members. A number must never change its meaning. */
public final class PeerKinds {
    /**
     * The request type of the transport's own frames: pings, the flow control markers that the peer echoes, and
     * fragments of large frames.
     */
    static final int CONTROL = 0;

    /** The lowest request type number reserved for SOFAJRaft's RPCs, such as AppendEntries. */
    public static final int ENGINE_FIRST = 1;

    /** The highest request type number reserved for SOFAJRaft's RPCs. */
    public static final int ENGINE_LAST = 31;

    /** The request type of a proposal that a follower forwards to the leader. */
    public static final int PROPOSE = 32;

    /** The request type with which a follower requests a read index from the leader. */
    public static final int BARRIER = 33;

    /** The request type of a call to the leader's state machine that does not go through the log. */
    public static final int LEADER_REQUEST = 34;

    /** The lowest of the request type numbers used for snapshot transfer. */
    public static final int SNAPSHOT_FIRST = 35;

    /** The request type with which a member announces its address on each new connection. */
    public static final int ANNOUNCE_ADDRESS = 64;

    /** The request type with which two members exchange the incarnation IDs that they know. */
    public static final int INCARNATIONS = 65;

    /** The request type with which a leader that looks for a successor queries the condition of another voter. */
    public static final int CONDITION = 66;

    /** The request type with which a member fetches the status that another member's application publishes. */
    public static final int STATUS = 67;

    /** The exclusive upper bound of request type numbers, which are sent as one byte. */
    public static final int LIMIT = 256;

    private PeerKinds() {}

    /** Returns whether all requests and responses of this kind may overtake waiting bulk data. */
    static boolean isUrgent(int kind) {
        return kind == BARRIER || kind == INCARNATIONS || kind == CONDITION || kind == STATUS;
    }
}
