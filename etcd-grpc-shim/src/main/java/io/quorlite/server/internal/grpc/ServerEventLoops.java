package io.quorlite.server.internal.grpc;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.quorlite.internal.support.EventLoops;
import io.quorlite.server.internal.flow.AcceptLimit;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.TimeUnit;

/** A server's event loop groups and channel type: native epoll if available, otherwise NIO. */
record ServerEventLoops(boolean epoll, EventLoopGroup acceptor, EventLoopGroup workers) implements AutoCloseable {
    /**
     * How long the event loops keep accepting tasks at shutdown (Netty's quiet period), so that store threads that are
     * just completing a request can still submit their tasks.
     */
    private static final long QUIET_MILLIS = 100;

    private static final long CLOSE_MILLIS = 1_000;

    static ServerEventLoops open() {
        int workers = Runtime.getRuntime().availableProcessors();
        return new ServerEventLoops(
                Epoll.isAvailable(),
                EventLoops.start(1, "client-accept"),
                EventLoops.startForRequests(workers, "client-io"));
    }

    /**
     * Creates a listening channel of the type that {@code address} needs.
     *
     * @param address an address that {@link #bindable} has converted for Netty
     * @param accepted limits the number of connections that the channel accepts
     */
    ServerChannel listening(SocketAddress address, AcceptLimit accepted) {
        ServerChannel channel;
        if (address instanceof DomainSocketAddress) {
            channel = new EpollServerDomainSocketChannel();
        } else {
            channel = epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        }
        channel.pipeline().addLast(accepted);
        return channel;
    }

    /** Converts {@code address} to the type that Netty's channels require. */
    SocketAddress bindable(SocketAddress address) {
        if (!(address instanceof UnixDomainSocketAddress unix)) {
            return address;
        }
        if (!epoll) {
            throw new IllegalArgumentException("a Unix socket needs Linux's epoll, which is not available: " + unix);
        }
        return new DomainSocketAddress(unix.getPath().toFile());
    }

    @Override
    public void close() {
        var unusedAcceptor = acceptor.shutdownGracefully(QUIET_MILLIS, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        var unusedWorkers = workers.shutdownGracefully(QUIET_MILLIS, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
