package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.ServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.quorlite.internal.support.EventLoops;

/**
 * The transport's event loops, channel types and buffer pool. Uses native epoll if it is available, and NIO otherwise.
 */
record PeerEventLoops(
        EventLoopGroup group,
        PeerBuffers buffers,
        Class<? extends ServerSocketChannel> serverChannel,
        Class<? extends SocketChannel> clientChannel) {

    static PeerEventLoops start(int threads, String name) {
        boolean epoll = Epoll.isAvailable();

        return new PeerEventLoops(
                EventLoops.start(threads, name),
                PeerBuffers.reserve(),
                epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class,
                epoll ? EpollSocketChannel.class : NioSocketChannel.class);
    }
}
