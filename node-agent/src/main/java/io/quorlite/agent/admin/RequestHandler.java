package io.quorlite.agent.admin;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.TooLongFrameException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import io.quorlite.agent.http.ErrorReply;
import io.quorlite.agent.http.Json;
import io.quorlite.agent.refusal.Diagnosis;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests of one connection sequentially. Reading pauses while a request is in progress. */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /** The channel attribute with the certificate check. Set only on TLS connections. */
    static final AttributeKey<CallerCheck> CALLER_CHECK = AttributeKey.valueOf("admin-caller-check");

    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);

    private final Routes routes;
    private final HandlerThreads threads;
    private final RefusalLog refusals;

    RequestHandler(Routes routes, HandlerThreads threads, RefusalLog refusals) {
        this.routes = routes;
        this.threads = threads;
        this.refusals = refusals;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest http) {
        boolean keepAlive = HttpUtil.isKeepAlive(http);
        if (!http.decoderResult().isSuccess()) {
            boolean tooLong = http.decoderResult().cause() instanceof TooLongFrameException;
            answer(
                    ctx,
                    tooLong
                            ? refused(
                                    ExitCode.USAGE,
                                    "TOO_LONG",
                                    "the request line or headers are too long; a key in the URL may be the cause")
                            : refused(ExitCode.USAGE, "MALFORMED", "not an HTTP request"),
                    false);
            return;
        }
        QueryStringDecoder uri = new QueryStringDecoder(http.uri());
        Routes.Match match = routes.find(http.method().name(), uri.path());
        if (match == null) {
            answer(ctx, unknown(uri.path()), keepAlive);
            return;
        }
        AdminRequest request = request(ctx.channel(), http, uri, match);
        if (ForeignPage.wantsChange(request.method(), http.headers())) {
            answer(ctx, forbidden(request, "cross-site requests from a browser may not make changes", ""), false);
            return;
        }
        if (!request.caller().may(match.route().access())) {
            String shown = request.caller().problem();
            String problem = shown.isEmpty() ? "no client certificate was presented" : shown;
            answer(ctx, forbidden(request, problem, " This request requires an admin certificate."), keepAlive);
            return;
        }
        ctx.channel().config().setAutoRead(false);
        try {
            var unused = match.route()
                    .answer()
                    .to(request, threads)
                    .exceptionally(failure -> failed(request, failure))
                    .thenAccept(reply -> ctx.executor().execute(() -> answer(ctx, reply, keepAlive)));
        } catch (RejectedExecutionException e) {
            answer(ctx, refused(ExitCode.UNREACHABLE, "BUSY", "too many requests; try again"), keepAlive);
        }
    }

    private static AdminRequest request(
            Channel channel, FullHttpRequest http, QueryStringDecoder uri, Routes.Match match) {
        String forwardedFor = http.headers().get(AdminServer.FORWARDED_FOR, "");
        Caller caller = caller(channel);
        return new AdminRequest(
                http.method().name(),
                http.uri(),
                match.parameters(),
                uri.parameters(),
                http.content().toString(StandardCharsets.UTF_8),
                caller,
                forwardedFor);
    }

    /**
     * Identifies the connection's caller. Runs for every request, because the certificate may have been revoked since
     * the previous one.
     */
    static Caller caller(Channel channel) {
        CallerCheck check = channel.attr(CALLER_CHECK).get();
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (check == null || tls == null) {
            return Caller.LOCAL;
        }
        String address = channel.remoteAddress() instanceof InetSocketAddress from
                ? from.getAddress().getHostAddress()
                : "";
        try {
            X509Certificate leaf = (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
            return check.caller(leaf, address);
        } catch (SSLPeerUnverifiedException e) {
            return new Caller(Caller.Kind.ANONYMOUS, "", address);
        }
    }

    private static AdminReply failed(AdminRequest request, Throwable failure) {
        Refusal refusal = Diagnosis.refusal(failure);
        if (refusal.exitCode() == ExitCode.INTERNAL_ERROR) {
            LOG.warn("{} {} failed", request.method(), request.target(), failure);
        }
        return AdminReply.error(ErrorReply.of(refusal));
    }

    private AdminReply unknown(String path) {
        String allowed = routes.allowed(path);
        return allowed.isEmpty()
                ? refused(ExitCode.USAGE, "NOT_FOUND", "there is no " + path)
                : AdminReply.json(
                        405,
                        Json.write(new ErrorReply(
                                "Error",
                                "METHOD",
                                ExitCode.USAGE.number(),
                                "method not allowed: " + path + " supports " + allowed,
                                null)));
    }

    private AdminReply forbidden(AdminRequest request, String problem, String advice) {
        refusals.refused(
                request.method() + " " + request.target(), request.caller().address(), problem);
        return refused(ExitCode.IDENTITY, "FORBIDDEN", "Refused: " + problem + "." + advice);
    }

    private static AdminReply refused(ExitCode exitCode, String code, String message) {
        return AdminReply.error(ErrorReply.of(new Refusal(exitCode, code, message, "")));
    }

    static void answer(ChannelHandlerContext ctx, AdminReply reply, boolean keepAlive) {
        if (reply.file() != null) {
            FileReply.send(ctx, reply.status(), reply.contentType(), reply.file());
            return;
        }
        ByteBuf body = reply.bytes() == null
                ? Unpooled.copiedBuffer(reply.body(), StandardCharsets.UTF_8)
                : Unpooled.wrappedBuffer(reply.bytes().unsafeArray());
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()), body);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, reply.contentType());
        response.headers().set("X-Content-Type-Options", "nosniff");
        response.headers().set("Cache-Control", "no-store");
        response.headers().set("Content-Security-Policy", StatusPage.SECURITY_POLICY);
        response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        HttpUtil.setKeepAlive(response, keepAlive);
        var written = ctx.writeAndFlush(response);
        if (keepAlive) {
            ctx.channel().config().setAutoRead(true);
        } else {
            var unused = written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("closing an admin API connection after an error", cause);
        var unused = ctx.close();
    }
}
