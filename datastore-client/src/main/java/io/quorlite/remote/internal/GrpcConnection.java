package io.quorlite.remote.internal;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC connection to a member's client port, used by one SQL session. The channel connects on its first RPC.
 *
 * @param loop the connection's own Netty event loop; null if the connection uses gRPC's shared event loops
 */
record GrpcConnection(ManagedChannel channel, @Nullable EventLoopGroup loop) implements AutoCloseable {
    /**
     * The interval between gRPC keepalive pings. If a member becomes unreachable during a statement, the client notices
     * after this interval plus the ping timeout.
     */
    private static final long PING_SECONDS = 20;

    private static final long PING_TIMEOUT_SECONDS = 10;
    private static final int RESPONSE_BYTES_MAX = 4 << 20;

    /**
     * Creates a TCP connection.
     *
     * @param tls the TLS context; null for plaintext
     */
    static GrpcConnection open(HostAndPort address, @Nullable SslContext tls, int timeoutMillis) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address.host(), address.port())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return new GrpcConnection(build(tls == null ? builder.usePlaintext() : builder.sslContext(tls)), null);
    }

    static GrpcConnection open(UnixDomainSocketAddress address) {
        @SuppressWarnings("deprecation") // Netty's successor of this class changed twice within 4.x
        EventLoopGroup loop = new EpollEventLoopGroup(1, new DefaultThreadFactory("sql-client", true));
        return new GrpcConnection(
                build(NettyChannelBuilder.forAddress(
                                new DomainSocketAddress(address.getPath().toFile()))
                        .channelType(EpollDomainSocketChannel.class)
                        .eventLoopGroup(loop)
                        .usePlaintext()),
                loop);
    }

    private static ManagedChannel build(NettyChannelBuilder builder) {
        return builder.directExecutor()
                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                .build();
    }

    @Override
    public void close() {
        channel.shutdown();
        if (loop != null) {
            var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
