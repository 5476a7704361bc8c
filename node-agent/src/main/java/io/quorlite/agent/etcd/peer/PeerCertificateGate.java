package io.quorlite.agent.etcd.peer;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorlite.agent.etcd.tls.CertificateNames;
import io.quorlite.agent.etcd.tls.FileTls;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.server.internal.grpc.RejectionLog;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Makes the checks of a peer's certificate that the TLS handshake cannot make: that the peer connects from an address
 * in its certificate, and that the certificate is not revoked later. Holds back the peer's data until the address check
 * has passed.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
final class PeerCertificateGate extends ChannelInboundHandlerAdapter {
    private static final RejectionLog LOG = new RejectionLog(LoggerFactory.getLogger(PeerCertificateGate.class));
    private static final long RECHECK_SECONDS = 3;

    private final FileTls tls;
    private final SSLEngine engine;
    private final @Nullable Executor lookups;
    private final List<Object> held = new ArrayList<>();
    private boolean admitted;

    /** @param lookups runs the DNS lookups of the address check, or null to skip that check */
    PeerCertificateGate(FileTls tls, SSLEngine engine, @Nullable Executor lookups) {
        this.tls = tls;
        this.engine = engine;
        this.lookups = lookups;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
            ctx.fireUserEventTriggered(event);
        } else if (handshake.isSuccess()) {
            Future<?> recheck = ctx.executor()
                    .scheduleWithFixedDelay(() -> recheck(ctx), RECHECK_SECONDS, RECHECK_SECONDS, TimeUnit.SECONDS);
            ctx.channel().closeFuture().addListener(closed -> recheck.cancel(false));
            try {
                checkAddress(ctx);
            } catch (SSLPeerUnverifiedException | CertificateParsingException | RejectedExecutionException e) {
                reject(ctx, "cannot check the peer's certificate: " + ErrorTranslator.describe(e));
            }
        } else if (!engine.getUseClientMode() && !(handshake.cause() instanceof ClosedChannelException)) {
            reject(ctx, ErrorTranslator.describe(handshake.cause()));
        }
    }

    private void checkAddress(ChannelHandlerContext ctx)
            throws SSLPeerUnverifiedException, CertificateParsingException {
        if (lookups == null || !engine.getNeedClientAuth()) {
            admit(ctx);
            return;
        }
        InetAddress remote = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
        CertificateNames names =
                CertificateNames.of((X509Certificate) engine.getSession().getPeerCertificates()[0]);
        if (names.permitsWithoutLookup(remote)) {
            admit(ctx);
            return;
        }
        ctx.channel().config().setAutoRead(false);
        CompletableFuture.supplyAsync(() -> names.permits(remote), lookups)
                .whenCompleteAsync(
                        (permitted, failure) -> {
                            if (failure == null && permitted) {
                                admit(ctx);
                            } else {
                                reject(
                                        ctx,
                                        "the peer's certificate is valid for " + names.alternatives()
                                                + ", not for the peer's address; reissue the certificate, or set"
                                                + " --peer-skip-client-san-verification");
                            }
                        },
                        ctx.executor());
    }

    private void admit(ChannelHandlerContext ctx) {
        admitted = true;
        List<Object> messages = List.copyOf(held);
        held.clear();
        messages.forEach(ctx::fireChannelRead);
        ctx.channel().config().setAutoRead(true);
    }

    private void recheck(ChannelHandlerContext ctx) {
        String revocation = tls.revocation(engine.getSession());
        if (revocation != null) {
            reject(ctx, revocation);
        }
    }

    private static void reject(ChannelHandlerContext ctx, String reason) {
        LOG.warn("rejected the peer connection with {}: {}", ctx.channel().remoteAddress(), reason);
        ctx.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (admitted) {
            ctx.fireChannelRead(message);
        } else {
            held.add(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (admitted) { // else a decoder would read more, which is buffered without limit
            ctx.fireChannelReadComplete();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        held.forEach(ReferenceCountUtil::release);
        held.clear();
    }
}
