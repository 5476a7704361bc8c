package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The server side of the peer handshake. Validates the connecting member's first message ({@link Hello}) before reading
 * anything else, and responds to it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
final class AcceptingHandshake extends ByteToMessageDecoder {
    private static final int SHOWN_BYTES = 8;

    /**
     * Receives the outcome of a handshake on the event loop. Exactly one of {@code established} and {@code refused} is
     * called.
     */
    interface Owner {
        /**
         * Creates the connection for a member whose handshake message is valid. The handshake then adds the connection
         * to the Netty pipeline.
         */
        PeerConnection create(ChannelHandlerContext ctx, long fromMemberId);

        void established(PeerConnection connection);

        /**
         * Called when the connection is rejected and is being closed, or is passed to
         * {@link PeerPort#serveOtherProtocol}.
         *
         * @param reason the message to log; null to log nothing
         */
        void refused(ChannelHandlerContext ctx, @Nullable String reason);
    }

    private final PeerTransportConfig config;
    private final Admission admission;
    private final Owner owner;
    private boolean finished;
    private long welcomed; // the peer whose incarnation IDs are awaited; 0 before its Hello

    AcceptingHandshake(PeerTransportConfig config, Admission admission, Owner owner) {
        this.config = config;
        this.admission = admission;
        this.owner = owner;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) throws Exception {
        ctx.executor()
                .schedule(
                        () -> {
                            if (!finished) {
                                refuse(ctx, "the peer sent no handshake message before the timeout");
                            }
                        },
                        config.handshakeTimeoutMillis(),
                        TimeUnit.MILLISECONDS);
        super.channelActive(ctx);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        PeerPort port = config.port();
        if (finished) {
            in.skipBytes(in.readableBytes());
        } else if (welcomed != 0) {
            compareIncarnations(ctx, in);
        } else if (!Hello.mayBegin(in) && port != null) {
            finished = true;
            owner.refused(ctx, null);
            port.serveOtherProtocol(ctx);
            ctx.pipeline().remove(this); // passes the buffered bytes to the next handler
        } else if (!Hello.mayBegin(in)) {
            String bytes = ByteBufUtil.hexDump(in, in.readerIndex(), Math.min(in.readableBytes(), SHOWN_BYTES));
            in.skipBytes(in.readableBytes());
            refuse(ctx, "the client does not use the Quorlite peer protocol: its first bytes are " + bytes);
        } else if (in.readableBytes() >= Hello.BYTES) {
            respond(ctx, Hello.read(in));
        }
    }

    private void respond(ChannelHandlerContext ctx, Hello hello) {
        String problem = problem(hello);
        boolean probe = hello.toMemberId() == 0;
        int status = probe && hello.clusterId() == config.invitedClusterId() ? Hello.INVITED : Hello.REFUSED;
        PeerTls tls = config.tls();
        if (problem == null && admission.removed(hello.fromMemberId())) {
            // Check for removal before the certificate. A removed member's certificate is revoked too, but the member
            // must learn that it was removed.
            problem = "member " + MemberIds.text(hello.fromMemberId()) + " was removed from the cluster";
            status = Hello.REMOVED;
        } else if (problem == null && tls != null) {
            // Check the certificate before reading any data after the handshake message.
            problem = tls.refusal(PeerTls.certificate(ctx.pipeline()), hello.fromMemberId());
        }
        if (problem == null) {
            status = Hello.EXTENDED;
        }
        ByteBuf reply = ctx.alloc().ioBuffer();
        new Hello(
                        Hello.VERSION,
                        status,
                        config.clusterId(),
                        config.memberId(),
                        probe ? Hello.KNOWS_FLOOR : hello.fromMemberId())
                .write(reply);
        if (problem == null) {
            welcomed = hello.fromMemberId();
            ctx.writeAndFlush(Hello.writeBlock(reply, admission.incarnations()));

        } else {
            finished = true;
            byte[] text = problem.getBytes(StandardCharsets.UTF_8);
            byte[] reason = Arrays.copyOf(text, Math.min(text.length, Hello.REASON_BYTES_MAX));
            ctx.writeAndFlush(Hello.writeBlock(reply, reason)).addListener(ChannelFutureListener.CLOSE);
            owner.refused(
                    ctx,
                    probe
                            ? null
                            : "rejected the handshake of member " + MemberIds.text(hello.fromMemberId()) + ": "
                                    + problem);
        }
    }

    private void compareIncarnations(ChannelHandlerContext ctx, ByteBuf in) {
        byte[] incarnations = Hello.readBlock(in);
        if (incarnations == null) {
            return;
        }
        String conflict = admission.conflict(welcomed, incarnations, false);
        if (conflict == null) {
            establish(ctx);
        } else {
            refuse(ctx, "rejected the handshake of member " + MemberIds.text(welcomed) + ": " + conflict);
        }
    }

    private void establish(ChannelHandlerContext ctx) {
        finished = true;
        PeerConnection connection = owner.create(ctx, welcomed);
        ctx.pipeline().replace(this, "connection", connection);
        owner.established(connection);
    }

    private @Nullable String problem(Hello hello) {
        if (hello.version() != Hello.VERSION) {
            return "this member uses version " + Hello.VERSION + " of the peer protocol, not " + hello.version();
        }
        if (hello.clusterId() != config.clusterId()) {
            return "this member belongs to cluster " + Long.toHexString(config.clusterId()) + ", not "
                    + Long.toHexString(hello.clusterId());
        }
        if (hello.toMemberId() != config.memberId()) {
            return "this is member " + MemberIds.text(config.memberId()) + ", not "
                    + MemberIds.text(hello.toMemberId());
        }
        if (hello.fromMemberId() == config.memberId() || hello.fromMemberId() == 0) {
            return "member " + MemberIds.text(hello.fromMemberId()) + " cannot connect to itself";
        }
        return hello.status() == Hello.EXTENDED ? null : Hello.tooOld(hello.fromMemberId());
    }

    private void refuse(ChannelHandlerContext ctx, @Nullable String reason) {
        finished = true;
        owner.refused(ctx, reason);
        ctx.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        if (!finished) {
            refuse(ctx, null); // not logged: this is usually just a check whether the port is open
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!finished) {
            // If the connecting peer aborted the TLS handshake, that peer logs the reason itself.
            refuse(ctx, PeerTls.isAbortedByPeer(cause) ? null : PeerTls.describe(cause));
        }
    }
}
