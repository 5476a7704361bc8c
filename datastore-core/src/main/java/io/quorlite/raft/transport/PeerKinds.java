package io.quorlite.raft.transport;

/** The kinds of peer requests. The numbers are part of the protocol and must never change their meaning. */
public final class PeerKinds {
    /** Pings and pongs of the transport itself. */
    static final int CONTROL = 0;

    /** The first kind reserved for SOFAJRaft's own requests. */
    public static final int ENGINE_FIRST = 1;

    /** The last kind reserved for SOFAJRaft's own requests. */
    public static final int ENGINE_LAST = 31;

    /** A proposal forwarded to the leader. */
    public static final int PROPOSE = 32;

    /** A ReadIndex request. */
    public static final int BARRIER = 33;

    /** A request to the leader's state machine. */
    public static final int LEADER_REQUEST = 34;

    /** The first kind used for snapshot transfer. */
    public static final int SNAPSHOT_FIRST = 35;

    /** The sender's address, announced on each new connection. */
    public static final int ANNOUNCE_ADDRESS = 64;

    /** The exclusive upper bound of all kinds. */
    public static final int LIMIT = 256;

    private PeerKinds() {}
}
