package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The client side of the peer handshake. Sends this member's {@link Hello} message, validates the response, and
 * replaces itself in the Netty pipeline with the connection. The response also confirms that the peer accepted our
 * certificate, which TLS 1.3 does not report.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
final class DialingHandshake extends ByteToMessageDecoder {
    private final PeerTransportConfig config;
    private final long toMemberId;
    private final Admission admission;
    private final Supplier<PeerConnection> connection;
    private final CompletableFuture<PeerConnection> outcome;

    /**
     * Creates the handshake for a connection to the member {@code toMemberId}.
     *
     * @param outcome completed on the event loop with the established connection or the failure
     */
    DialingHandshake(
            PeerTransportConfig config,
            long toMemberId,
            Admission admission,
            Supplier<PeerConnection> connection,
            CompletableFuture<PeerConnection> outcome) {
        this.config = config;
        this.toMemberId = toMemberId;
        this.admission = admission;
        this.connection = connection;
        this.outcome = outcome;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        ByteBuf hello = ctx.alloc().ioBuffer(Hello.BYTES);
        new Hello(Hello.VERSION, Hello.EXTENDED, config.clusterId(), config.memberId(), toMemberId).write(hello);
        ctx.writeAndFlush(hello);
        ctx.executor()
                .schedule(
                        () -> fail(ctx, new IOException("timed out waiting for the peer's handshake response")),
                        config.handshakeTimeoutMillis(),
                        TimeUnit.MILLISECONDS);
        super.channelActive(ctx);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!Hello.mayBegin(in)) {
            in.skipBytes(in.readableBytes());
            fail(ctx, new HandshakeException("the server at that address does not use the Quorlite peer protocol"));
            return;
        }
        if (in.readableBytes() < Hello.BYTES) {
            return;
        }
        int start = in.readerIndex();
        Hello hello = Hello.read(in);
        PeerTls tls = config.tls();
        String problem = tls == null ? null : tls.refusal(PeerTls.certificate(ctx.pipeline()), toMemberId);
        if (problem != null) {
            in.skipBytes(in.readableBytes());
            fail(ctx, new HandshakeException("the peer's certificate was rejected: " + problem));
            return;
        }
        byte[] block = Hello.readBlock(in);
        if (hello.status() == Hello.BASIC) {
            in.skipBytes(in.readableBytes());
            fail(ctx, new HandshakeException(Hello.tooOld(toMemberId)));
        } else if (block == null) {
            in.readerIndex(start);
        } else if (hello.status() != Hello.EXTENDED) {
            String reason =
                    new String(block, 0, Math.min(block.length, Hello.REASON_BYTES_MAX), StandardCharsets.UTF_8);
            in.skipBytes(in.readableBytes());
            fail(ctx, refusal(hello, reason));
        } else if (hello.version() != Hello.VERSION) {
            fail(
                    ctx,
                    new HandshakeException("the peer uses version " + hello.version() + " of the peer protocol, not "
                            + Hello.VERSION));
        } else if (hello.clusterId() != config.clusterId()) {
            fail(ctx, new HandshakeException("the peer belongs to another cluster"));
        } else if (hello.fromMemberId() != toMemberId || hello.toMemberId() != config.memberId()) {
            fail(
                    ctx,
                    new HandshakeException("unexpected member ID in the handshake: the peer is member "
                            + MemberIds.text(hello.fromMemberId())));
        } else if (!outcome.isDone()) {
            establish(ctx, block);
        }
    }

    private void establish(ChannelHandlerContext ctx, byte[] incarnations) {
        // Send this member's incarnation IDs even if they conflict with the peer's, so that the peer finds and
        // reports the same conflict.
        ctx.writeAndFlush(Hello.writeBlock(ctx.alloc().ioBuffer(), admission.incarnations()));
        String conflict = admission.conflict(toMemberId, incarnations, true);
        if (conflict != null) {
            fail(ctx, new HandshakeException(conflict));
            return;
        }
        PeerConnection established = connection.get();
        ctx.pipeline().replace(this, "connection", established);
        outcome.complete(established);
    }

    /**
     * Converts a peer's rejection of the handshake to an exception. A claim that this member was removed is trusted
     * only if the response names this cluster, the dialed member as its sender, and this member as its recipient.
     */
    private HandshakeException refusal(Hello hello, String reason) {
        boolean fromPeer = hello.clusterId() == config.clusterId()
                && hello.fromMemberId() == toMemberId
                && hello.toMemberId() == config.memberId();
        return fromPeer && hello.status() == Hello.REMOVED
                ? new RemovedMemberException("the peer rejected the handshake: " + reason)
                : new HandshakeException("the peer rejected the handshake: " + reason);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        fail(ctx, new IOException("the peer closed the connection during the handshake"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(ctx, cause);
    }

    private void fail(ChannelHandlerContext ctx, Throwable cause) {
        if (outcome.completeExceptionally(cause)) {
            ctx.close();
        }
    }
}
