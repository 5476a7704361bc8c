package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.quorlite.internal.support.EventLoops;

/** The transport's one event loop and its buffer pool. */
record PeerEventLoops(EventLoopGroup group, PeerBuffers buffers) {
    static PeerEventLoops start(String name) {
        return new PeerEventLoops(EventLoops.start(1, name), PeerBuffers.reserve());
    }
}
