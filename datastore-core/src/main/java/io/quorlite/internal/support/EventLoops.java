package io.quorlite.internal.support;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.ServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.ThreadFactory;

/** Creates Netty event loops on daemon threads. */
public final class EventLoops {
    private EventLoops() {}

    /** Starts event loops for epoll channels if {@link Epoll#isAvailable}, and for NIO channels otherwise. */
    public static EventLoopGroup start(int threads, String name) {
        return start(threads, new DefaultThreadFactory(name, true));
    }

    /** Starts event loops as {@link #start(int, String)} does, and makes each a {@link RequestLoop}. */
    public static EventLoopGroup startForRequests(int threads, String name) {
        ThreadFactory named = new DefaultThreadFactory(name, true);
        return start(threads, body -> named.newThread(() -> RequestLoop.run(ThreadExecutorMap::currentExecutor, body)));
    }

    /** Returns whether these event loops serve Unix sockets, which needs Linux. */
    public static boolean hasUnixSockets() {
        return Epoll.isAvailable();
    }

    /** Returns the type of listening TCP channel that these event loops serve. */
    public static Class<? extends ServerSocketChannel> serverChannel() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** Returns the type of connecting TCP channel that these event loops serve. */
    public static Class<? extends SocketChannel> clientChannel() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    @SuppressWarnings("deprecation") // an application's gRPC may have Netty 4.1, which lacks the replacements
    private static EventLoopGroup start(int threads, ThreadFactory factory) {
        return Epoll.isAvailable()
                ? new EpollEventLoopGroup(threads, factory)
                : new NioEventLoopGroup(threads, factory);
    }
}
