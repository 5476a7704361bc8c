package io.quorlite.internal.raft.transport;

/** Receives connection events. Calls are made one at a time on a single thread, and may block briefly. */
public interface PeerListener {
    /** Called when the outbound connection to the member is established. */
    default void connected(long memberId) {}

    /** Called when the outbound connection to the member is lost. */
    default void disconnected(long memberId) {}

    /** Called when the member has established an inbound connection. */
    default void inboundConnected(long memberId) {}

    /** Called when the member's inbound connection is lost and no newer one has replaced it. */
    default void inboundDisconnected(long memberId) {}

    /** Called each time a peer rejects our connection because this member was removed from the cluster. */
    default void removed(long byMemberId) {}
}
