package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.quorlite.internal.support.EventLoops;
import io.quorlite.members.Release;
import io.quorlite.members.VersionSkewException;
import io.quorlite.replication.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The check that keeps a member from starting beside peers that cannot read its log entries. Stateless. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
public final class OlderPeers {
    private static final int RESPONSE_SECONDS = 3;

    private OlderPeers() {}

    /** Returns why a peer of an older release must not connect while the cluster is below {@link Release#FLOOR}. */
    public static String problem(String peers) {
        return "the cluster's version is below " + Release.FLOOR + ", and an older release runs on " + peers
                + ". Upgrade one minor version at a time and finalize each, or stop all members and then start them"
                + " with version " + Release.THIS;
    }

    /** Probes the peers, and throws if one of them runs an older release. Blocks. Ignores unreachable peers. */
    public static void requireNone(PeerTransportConfig config, List<Member> peers) throws VersionSkewException {
        EventLoopGroup loop = EventLoops.start(1, "quorlite-probe");
        try {
            List<CompletableFuture<String>> probes =
                    peers.stream().map(peer -> probe(config, loop, peer)).toList();
            List<String> older = probes.stream()
                    .map(CompletableFuture::join)
                    .filter(name -> !name.isEmpty())
                    .toList();
            if (!older.isEmpty()) {
                throw new VersionSkewException(problem(String.join(", ", older)));
            }
        } finally {
            loop.shutdownGracefully(0, RESPONSE_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Completes with the peer's name if it runs an older release, and otherwise with an empty string. */
    private static CompletableFuture<String> probe(PeerTransportConfig config, EventLoopGroup loop, Member peer) {
        CompletableFuture<String> older = new CompletableFuture<>();
        ByteToMessageDecoder probe = new ByteToMessageDecoder() {
            @Override
            public void channelActive(ChannelHandlerContext ctx) {
                ByteBuf request = ctx.alloc().ioBuffer();
                Hello.probe(config.clusterId()).write(request);
                ctx.writeAndFlush(request);
            }

            @Override
            protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
                if (in.readableBytes() >= Hello.BYTES && Hello.mayBegin(in)) {
                    Hello response = Hello.read(in);
                    boolean isOlder =
                            response.clusterId() == config.clusterId() && response.toMemberId() != Hello.KNOWS_FLOOR;
                    older.complete(isOlder ? peer.name() : "");
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                ctx.close();
            }
        };
        new Bootstrap()
                .group(loop)
                .channel(EventLoops.clientChannel())
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        config.secureDialed(channel.pipeline(), peer.peerAddress());
                        channel.pipeline().addLast(probe);
                    }
                })
                .connect(peer.peerAddress().host(), peer.peerAddress().port())
                .channel()
                .closeFuture()
                .addListener(closed -> older.complete(""));
        return older.completeOnTimeout("", RESPONSE_SECONDS, TimeUnit.SECONDS);
    }
}
