package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/** Receives the outcome of a call. Exactly one method is called, once, usually on the event loop; neither may block. */
public interface ReplyListener {
    /**
     * Receives the response.
     *
     * @param payload valid only during this call
     */
    void replied(ByteBuf payload);

    void failed(PeerUnavailableException failure);

    /**
     * Returns whether the request, which still waits in the send queue of a slow link, should fail as unsent.
     *
     * @param overdue whether the request has waited for longer than the call's timeout
     */
    default boolean isObsolete(boolean overdue) {
        return overdue;
    }
}
