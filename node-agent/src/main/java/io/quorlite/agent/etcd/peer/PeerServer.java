package io.quorlite.agent.etcd.peer;

import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.quorlite.internal.support.EventLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Serves the {@link PeerRoutes} of a peer port while the datastore, which otherwise owns that port, is not open. */
public final class PeerServer implements AutoCloseable {
    private final EventLoopGroup loop = EventLoops.start(1, "peer-http-io");
    private final List<Channel> listeners = new ArrayList<>();

    private PeerServer() {}

    /**
     * Binds all addresses of {@code port}.
     *
     * @throws IOException if an address cannot be bound
     */
    public static PeerServer start(EtcdPeerPort port) throws IOException {
        PeerServer server = new PeerServer();
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(server.loop)
                .channel(EventLoops.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        port.secureAccepted(channel.pipeline());
                        port.serveOtherProtocol(channel.pipeline().context(this));
                    }
                });
        for (InetSocketAddress address : port.addresses()) {
            ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
            if (!bound.isSuccess()) {
                server.close();
                throw new IOException(
                        "cannot listen for peers on " + address.getHostString() + ":" + address.getPort(),
                        bound.cause());
            }
            server.listeners.add(bound.channel());
        }
        return server;
    }

    /** Closes the port and its connections, and returns when the port can be bound again. */
    @Override
    public void close() {
        // An event loop that is busy when its shutdown begins can exit without closing its channels.
        listeners.forEach(listener -> listener.close().awaitUninterruptibly());
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
