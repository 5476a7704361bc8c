package io.quorlite.node.internal.admin.server;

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
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.ErrorReply;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.grpc.RejectionLog;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;

/** Serves the requests of one connection sequentially. Reading pauses while a request is in progress. */
final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    /**
     * The channel attribute that holds the {@link CallerCheck}, which identifies a caller from its client certificate.
     * Set only on TLS connections.
     */
    static final AttributeKey<CallerCheck> CALLER_CHECK = AttributeKey.valueOf("admin-caller-check");

    private static final int LOGGED_REQUEST_LENGTH_MAX = 100;
    private static final Logger LOG = Loggers.getLogger(RequestHandler.class);

    private final Routes routes;
    private final HandlerThreads threads;
    private final RejectionLog rejections;
    private final AdminAudit audit;

    RequestHandler(Routes routes, HandlerThreads threads, RejectionLog rejections, AdminAudit audit) {
        this.audit = audit;
        this.routes = routes;
        this.threads = threads;
        this.rejections = rejections;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest http) {
        ctx.channel().config().setAutoRead(false);
        boolean keepAlive = HttpUtil.isKeepAlive(http);
        if (!http.decoderResult().isSuccess()) {
            boolean tooLong = http.decoderResult().cause() instanceof TooLongFrameException;
            respond(
                    ctx,
                    tooLong
                            ? error(
                                    ErrorKind.USAGE,
                                    "TOO_LONG",
                                    "the request line or headers are too long; a key in the URL may be the cause")
                            : error(ErrorKind.USAGE, "MALFORMED", "not an HTTP request"),
                    false);
            return;
        }
        QueryStringDecoder uri = new QueryStringDecoder(http.uri());
        Routes.Match match = routes.find(http.method().name(), uri.path());
        if (match == null) {
            respond(ctx, unknown(uri.path()), keepAlive);
            return;
        }
        AdminRequest request = request(ctx.channel(), http, uri, match);
        if (CrossSiteRequests.isCrossSiteWrite(request.method(), http.headers())) {
            audit.denied(match.route(), request);
            respond(ctx, forbidden(request, "cross-site requests from a browser may not make changes", ""), false);
            return;
        }
        OperationGroup group = match.route().group();
        if (!request.caller().isAllowed(group)) {
            audit.denied(match.route(), request);
            String needed = group.admits(CallerRole.METRICS) ? "a metrics-only or admin" : "an admin";
            respond(
                    ctx,
                    group == OperationGroup.DENIED
                            ? forbidden(request, "no role may call this route", "")
                            : forbidden(
                                    request,
                                    problem(request.caller()),
                                    " This request requires " + needed + " certificate."),
                    keepAlive);
            return;
        }
        CompletableFuture<Boolean> responded = new CompletableFuture<>();
        if (!request.method().equals("GET")) {
            // A change may stop this node, and the client could not learn its outcome afterwards.
            threads.awaitAtClose(responded);
        }
        try {
            var unused = match.route()
                    .answer()
                    .dispatch(request, threads)
                    .exceptionally(failure -> failed(request, failure))
                    .thenAccept(reply -> {
                        audit.completed(match.route(), request, reply);
                        ctx.executor().execute(() -> {
                            respond(ctx, reply, keepAlive);
                            responded.complete(true);
                        });
                    });
        } catch (RejectedExecutionException e) {
            respond(ctx, error(ErrorKind.UNREACHABLE, "BUSY", "too many requests; try again"), keepAlive);
            responded.complete(true);
        }
    }

    private static String problem(AdminCaller caller) {
        if (caller.role() == CallerRole.METRICS) {
            return "a metrics-only certificate may read only metrics and health checks";
        }
        if (caller.role() == CallerRole.NODE) {
            return "a node's certificate does not allow this request";
        }
        return caller.problem().isEmpty() ? "no client certificate was presented" : caller.problem();
    }

    private static AdminRequest request(
            Channel channel, FullHttpRequest http, QueryStringDecoder uri, Routes.Match match) {
        String forwardedFor = http.headers().get(AdminServer.FORWARDED_FOR, "");
        AdminCaller caller = caller(channel);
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
    static AdminCaller caller(Channel channel) {
        CallerCheck check = channel.attr(CALLER_CHECK).get();
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (check == null || tls == null) {
            return AdminCaller.LOCAL;
        }
        String address = channel.remoteAddress() instanceof InetSocketAddress from
                ? from.getAddress().getHostAddress()
                : "";
        X509Certificate leaf = CallOrigin.certificate(tls.engine().getSession());
        return leaf == null ? new AdminCaller(CallerRole.ANONYMOUS, "", address) : check.caller(leaf, address);
    }

    private static AdminReply failed(AdminRequest request, Throwable failure) {
        AgentException error = Futures.unwrap(failure) instanceof InterruptedException
                ? stopped(request)
                : ErrorTranslator.toAgentException(failure);
        if (error.kind() == ErrorKind.INTERNAL_ERROR) {
            LOG.warn("{} {} failed", request.method(), request.target(), failure);
        }
        return AdminReply.error(ErrorReply.of(error));
    }

    /** Only {@link HandlerThreads#close} interrupts a handler. */
    private static AgentException stopped(AdminRequest request) {
        return request.method().equals("GET")
                ? new AgentException(ErrorKind.UNREACHABLE, "The node stopped before it could respond.")
                : new AgentException(
                        ErrorKind.TIMEOUT,
                        "OUTCOME_UNKNOWN",
                        "The node stopped before it finished the request, so the outcome is unknown.",
                        Advice.of("Check the result on another node: ", Step.of("status")));
    }

    private AdminReply unknown(String path) {
        String allowed = routes.allowed(path);
        return allowed.isEmpty()
                ? error(ErrorKind.USAGE, "NOT_FOUND", "there is no " + path)
                : AdminReply.json(
                        405,
                        Json.write(new ErrorReply(
                                "Error",
                                "METHOD",
                                ErrorKind.USAGE.number(),
                                "method not allowed: " + path + " supports " + allowed,
                                null,
                                null)));
    }

    private AdminReply forbidden(AdminRequest request, String problem, String advice) {
        String line = request.method() + " " + request.target();
        rejections.log(
                "admin request {} from {} rejected: {}",
                line.length() <= LOGGED_REQUEST_LENGTH_MAX ? line : line.substring(0, LOGGED_REQUEST_LENGTH_MAX) + "…",
                request.caller().address(),
                problem);
        return error(ErrorKind.IDENTITY, "FORBIDDEN", "Refused: " + problem + "." + advice);
    }

    private static AdminReply error(ErrorKind exitCode, String code, String message) {
        return AdminReply.error(ErrorReply.of(new AgentException(exitCode, code, message, "")));
    }

    static void respond(ChannelHandlerContext ctx, AdminReply reply, boolean keepAlive) {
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
            // Read the next request only after the socket has taken this response. A new task avoids deep recursion.
            var unused = written.addListener(
                    sent -> ctx.executor().execute(() -> ctx.channel().config().setAutoRead(true)));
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
