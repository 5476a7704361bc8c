package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/** Handles the requests of one kind on the event loop. */
public interface RequestSink {
    /**
     * Handles a request.
     *
     * @param payload valid only during this call
     */
    void accept(InboundRequest request, ByteBuf payload);
}
