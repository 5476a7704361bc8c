package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.quorlite.internal.support.EventLoops;

/** The transport's event loops and buffer pool. */
record PeerEventLoops(EventLoopGroup group, PeerBuffers buffers) {
    static PeerEventLoops start(int threads, String name) {
        return new PeerEventLoops(EventLoops.start(threads, name), PeerBuffers.reserve());
    }
}
