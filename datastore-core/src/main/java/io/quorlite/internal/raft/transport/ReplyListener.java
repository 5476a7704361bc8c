package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/**
 * Receives the outcome of a call. Either {@link #replied} or {@link #failed} is called, once, unless the call
 * {@linkplain #hasSucceeded succeeds without a response}. Methods usually run on the event loop, and must not block.
 */
public interface ReplyListener {
    /**
     * Receives the response.
     *
     * @param payload valid only during this call
     */
    void replied(ByteBuf payload);

    void failed(PeerUnavailableException failure);

    /**
     * Returns whether the caller learns of a success in another way, so that the peer need not
     * {@linkplain PeerReply#confirm confirm} it. The result must not change.
     */
    default boolean infersSuccess() {
        return false;
    }

    /**
     * Returns whether a caller that {@link #infersSuccess} knows by now that the peer has handled the request. The
     * connection polls this method before it writes, and then forgets the call. Polling spares the event loop a
     * wake-up.
     */
    default boolean hasSucceeded() {
        return false;
    }

    /**
     * Returns whether the request, which still waits in the send queue of a slow link, should fail as unsent.
     *
     * @param overdue whether the request has waited for longer than the call's timeout
     */
    default boolean isObsolete(boolean overdue) {
        return overdue;
    }
}
