package io.quorlite.server.internal.http;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufInputStream;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.TooLongHttpContentException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.flow.ClientConnection;
import io.quorlite.server.internal.flow.ConnectionTimeout;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves the requests of one HTTP/1.1 connection, or of an {@link HttpStream}, sequentially: health checks, metrics,
 * and gRPC methods called with JSON. While a request is being served, the handler keeps reading from the socket to
 * detect a disconnect, and pauses once the next request has arrived. A WebSocket upgrade is the connection's last
 * request.
 */
final class HttpHandler extends ChannelDuplexHandler {
    private static final Logger LOG = Loggers.getLogger(HttpHandler.class);

    /** The time that a client has to read a health check, metrics or error response before it is disconnected. */
    static final Duration UNREAD_TIMEOUT = Duration.ofSeconds(30);

    /** How long the rest of a rejected request is read and discarded before the connection is closed. */
    private static final Duration LINGER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The size up to which memory for an HTTP response or for parsing a request is granted even if the server's memory
     * limit is reached, so that health checks and small requests are always served.
     */
    private static final int SMALL_BYTES = 16 << 10;

    /** The time between requests after which a connection is idle. Common HTTP clients close their side sooner. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(3);

    private final HttpServerContext shared;
    private final boolean closesIdle;
    private final ConnectionTimeout idle = new ConnectionTimeout(IDLE_TIMEOUT);
    private final Queue<FullHttpRequest> waiting = new ArrayDeque<>(1);
    private boolean serving;
    /** Whether the server is stopping, so that the connection closes after the current request. */
    private boolean closing;

    private @Nullable CallOrigin callOrigin;
    private @Nullable HttpCall call;
    private @Nullable ClientConnection connection;

    HttpHandler(HttpServerContext shared, boolean closesIdle) {
        this.shared = shared;
        this.closesIdle = closesIdle;
    }

    /** Restarts the idle timer for an incomplete request, whose duration {@link HttpBodyAggregator} limits. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (closesIdle && !serving) {
            idle.restart(ctx);
        }
        ctx.fireChannelReadComplete();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object request) {
        idle.cancel();
        waiting.add((FullHttpRequest) request);
        if (serving) {
            ctx.channel().config().setAutoRead(false);
        } else {
            serveNext(ctx);
        }
    }

    private void serveNext(ChannelHandlerContext ctx) {
        FullHttpRequest request = waiting.poll();
        serving = request != null;
        if (request == null) {
            if (closesIdle) {
                idle.start(ctx);
            }
            ctx.channel().config().setAutoRead(true);
            return;
        }
        int bytes = request.content().readableBytes();
        try {
            serve(ctx, request, new HttpResponseWriter(ctx, request, shared.cors()));
        } finally {
            request.release();
            shared.responseMemory().count(-bytes);
        }
    }

    private void serve(ChannelHandlerContext ctx, FullHttpRequest request, HttpResponseWriter writer) {
        if (!request.decoderResult().isSuccess()) {
            HttpReply reply = Objects.requireNonNullElse(
                    rejection(request.decoderResult().cause()), HttpReply.error(400, "400 Bad Request"));
            var unused = HttpResponseWriter.sendAndClose(ctx, reply).addListener(sent -> lingerAndClose(ctx));
            return;
        }
        String path = new QueryStringDecoder(request.uri()).path();
        HttpMethods.Served method = shared.methods().find(path);
        HttpEncoding encoding = method == null ? shared.methods().encodingForPrefix(path) : method.encoding();
        HttpService service = shared.methods().serviceFor(path);
        String origin = shared.cors().rejectedOrigin(request.headers());
        if (request.method().equals(HttpMethod.OPTIONS) && request.headers().contains(HttpHeaderNames.ORIGIN)) {
            send(ctx, writer, origin == null ? HttpReply.ok("") : HttpReply.error(403, rejection(origin)));
        } else if (service != null && origin != null) {
            send(ctx, writer, HttpReply.error(403, rejection(origin)));
        } else if (service != null) {
            service.serve(exchange(ctx, request, path, writer));
        } else if (encoding == null) {
            probe(ctx, request, writer);
        } else if (origin != null) {
            send(ctx, writer, encoding.errorReply(Status.PERMISSION_DENIED.withDescription(rejection(origin))));
        } else if (method == null) {
            send(ctx, writer, encoding.errorReply(Status.NOT_FOUND.withDescription("Not Found")));
        } else if (WebSocketHandshake.isRequested(request)) {
            upgrade(ctx, request, method, writer);
        } else if (!request.method().equals(HttpMethod.POST)) {
            send(ctx, writer, encoding.errorReply(Status.UNIMPLEMENTED.withDescription("Method Not Allowed")));
        } else {
            call(ctx, request, method, writer);
        }
    }

    private static String rejection(String origin) {
        return "cross-site request from a browser (" + origin
                + ") rejected; to allow it, add the page's origin to the 'cors' setting";
    }

    private HttpExchange exchange(
            ChannelHandlerContext ctx, FullHttpRequest request, String path, HttpResponseWriter writer) {
        if (callOrigin == null) {
            callOrigin = CallOrigin.of(socket(ctx), socket(ctx).pipeline().get(SslHandler.class));
        }
        int bytes = request.content().readableBytes();
        HttpExchange exchange = new HttpExchange(ctx, shared, request, path, callOrigin, writer, () -> {
            shared.responseMemory().count(-bytes);
            onResponseSent(ctx, writer);
        });
        shared.responseMemory().count(bytes); // the exchange keeps a copy of the body
        return exchange;
    }

    // GET endpoints: health checks, version and metrics

    private void probe(ChannelHandlerContext ctx, FullHttpRequest request, HttpResponseWriter writer) {
        String uri = request.uri();
        var unused = shared.probes()
                .handle(request.method().name(), uri)
                .exceptionally(failure -> {
                    LOG.warn("the probe {} failed", uri, failure);
                    return HttpReply.error(500, "500 Internal Server Error");
                })
                .thenAccept(reply -> ctx.executor().execute(() -> send(ctx, writer, reply)));
    }

    private void send(ChannelHandlerContext ctx, HttpResponseWriter writer, HttpReply reply) {
        int bytes = reply.body().length();
        try {
            take(bytes);
        } catch (DatastoreException full) {
            send(ctx, writer, HttpReply.error(503, String.valueOf(full.getMessage())));
            return;
        }
        ChannelFuture written = writer.send(reply);
        ConnectionTimeout.limit(ctx, written, UNREAD_TIMEOUT);
        var unused = written.addListener(done -> {
            shared.responseMemory().count(-bytes);
            onResponseSent(ctx, writer);
        });
    }

    private void take(long bytes) {
        if (bytes <= SMALL_BYTES) {
            shared.responseMemory().count(bytes);
        } else {
            shared.responseMemory().reserve(bytes);
        }
    }

    /**
     * Continues after a response has been sent: closes the connection, or schedules the next request on the event loop.
     * Scheduling instead of calling directly avoids deep recursion, and lets other connections run if many requests are
     * pipelined.
     */
    private void onResponseSent(ChannelHandlerContext ctx, HttpResponseWriter writer) {
        if (writer.keepsAlive() && !closing) {
            ctx.executor().execute(() -> serveNext(ctx));
        } else {
            var unused = ctx.close();
        }
    }

    // POST calls of gRPC methods

    private void call(
            ChannelHandlerContext ctx, FullHttpRequest request, HttpMethods.Served method, HttpResponseWriter writer) {
        HttpEncoding encoding = method.encoding();
        List<byte[]> messages;
        try {
            messages = messages(encoding, request.content());
        } catch (StatusRuntimeException none) {
            send(ctx, writer, encoding.errorReply(none.getStatus()));
            return;
        } catch (DatastoreException full) {
            send(ctx, writer, encoding.errorReply(Status.UNAVAILABLE.withDescription(full.getMessage())));
            return;
        }
        Metadata metadata = HttpMetadata.of(request.headers());
        HttpCall begun = newCall(ctx, method, metadata, messages, writer);
        start(ctx, begun, method, metadata, request.headers(), () -> onResponseSent(ctx, writer));
    }

    /** Switches the connection to a WebSocket that carries one call. The handler never serves another request. */
    private void upgrade(
            ChannelHandlerContext ctx, FullHttpRequest request, HttpMethods.Served method, HttpResponseWriter writer) {
        String problem = WebSocketHandshake.problem(request);
        if (problem != null) {
            send(ctx, writer, method.encoding().errorReply(Status.INVALID_ARGUMENT.withDescription(problem)));
            return;
        }
        var unused = ctx.writeAndFlush(
                WebSocketHandshake.response(request.headers(), WebSocketHandshake.bearerProtocol(request.headers())));
        Metadata metadata = HttpMetadata.of(WebSocketHandshake.callHeaders(request.headers()));
        WebSocketSession socket = new WebSocketSession(ctx, shared);
        HttpCall begun = newCall(ctx, method, metadata, List.of(), socket.writer());
        socket.install(new WebSocketCall(
                socket,
                begun,
                onEnd -> start(ctx, begun, method, metadata, request.headers(), onEnd),
                message -> messages(method.encoding(), message),
                shared.responseMemory()));
    }

    private HttpCall newCall(
            ChannelHandlerContext ctx,
            HttpMethods.Served method,
            Metadata metadata,
            List<byte[]> messages,
            CallOutput output) {
        var descriptor = method.definition().getMethodDescriptor();
        ClientConnection client = connection(ctx);
        return new HttpCall(
                descriptor,
                method.encoding(),
                messages,
                output,
                ctx.channel(),
                attributes(ctx, client),
                client,
                shared.counts().newServerStreamTracer(descriptor.getFullMethodName(), metadata));
    }

    private void start(
            ChannelHandlerContext ctx,
            HttpCall begun,
            HttpMethods.Served method,
            Metadata metadata,
            HttpHeaders headers,
            Runnable onEnd) {
        call = begun;
        Long timeoutNanos = HttpMetadata.timeoutNanos(headers);
        Future<?> timeout = timeoutNanos == null
                ? null
                : ctx.executor().schedule(begun::expire, timeoutNanos, TimeUnit.NANOSECONDS);
        begun.onEnd(() -> {
            call = null;
            if (timeout != null) {
                timeout.cancel(false);
            }
            onEnd.run();
        });
        begun.start(method.definition().getServerCallHandler(), metadata);
    }

    /**
     * Parses an HTTP request body or a WebSocket message into protobuf messages. The memory for parsing counts against
     * the server's limit, because any client can send a body before it is authenticated.
     */
    private List<byte[]> messages(HttpEncoding encoding, ByteBuf body) {
        AtomicLong taken = new AtomicLong();
        try {
            List<byte[]> messages = encoding.parseRequests(new ByteBufInputStream(body), bytes -> {
                take(bytes);
                taken.addAndGet(bytes);
            });
            messages.forEach(this::requireSize);
            return messages;
        } finally {
            shared.responseMemory().count(-taken.get());
        }
    }

    private void requireSize(byte[] message) {
        if (message.length > shared.messageBytesMax()) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("grpc: received message larger than max (" + message.length + " vs. "
                            + shared.messageBytesMax() + ")")
                    .asRuntimeException();
        }
    }

    private ClientConnection connection(ChannelHandlerContext ctx) {
        if (connection == null) {
            connection = ClientConnection.open(ctx.channel(), null, shared.responseMemory());
        }
        return connection;
    }

    /** Returns the channel that has the client's identity. */
    private static Channel socket(ChannelHandlerContext ctx) {
        return ctx.channel() instanceof HttpStream stream ? stream.parent() : ctx.channel();
    }

    static Attributes attributes(ChannelHandlerContext ctx, ClientConnection connection) {
        Attributes.Builder attributes = Attributes.newBuilder()
                .set(ClientConnection.KEY, connection)
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress());
        SslHandler tls = socket(ctx).pipeline().get(SslHandler.class);
        attributes.set(CallOrigin.KEY, CallOrigin.of(socket(ctx), tls));
        if (tls != null) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        return attributes.build();
    }

    // closing the connection

    /**
     * Closes the connection after the current request. gRPC calls this at shutdown, and forces the close after two
     * seconds.
     */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (!serving) {
            var unused = ctx.close(promise);
            return;
        }
        closing = true;
        var unused = ctx.channel().closeFuture().addListener(closed -> promise.trySuccess());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        for (FullHttpRequest request = waiting.poll(); request != null; request = waiting.poll()) {
            shared.responseMemory().count(-request.content().readableBytes());
            request.release();
        }
        if (call != null) {
            call.cancel();
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        HttpReply reply = rejection(cause);
        if (reply == null || serving) {
            LOG.debug("HTTP connection closed", cause);
            var unused = ctx.close();
            return;
        }
        // Serve no further requests on this connection: the rest of the rejected request would be parsed as a new
        // request.
        serving = true;
        ctx.channel().config().setAutoRead(false);
        var unused = HttpResponseWriter.sendAndClose(ctx, reply).addListener(sent -> lingerAndClose(ctx));
    }

    /**
     * Discards further input until the client closes the connection or a timeout expires. Closing immediately would
     * send a TCP reset, and the client could lose the response.
     */
    private static void lingerAndClose(ChannelHandlerContext ctx) {
        ctx.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext first, Object rest) {
                ReferenceCountUtil.release(rest);
            }
        });
        ctx.channel().config().setAutoRead(true);
        new ConnectionTimeout(LINGER_TIMEOUT).start(ctx);
    }

    private static @Nullable HttpReply rejection(Throwable cause) {
        if (cause instanceof TooLongHttpContentException tooLong) {
            return HttpReply.error(413, String.valueOf(tooLong.getMessage()));
        }
        return ResponseMemoryLimiter.isRejection(cause)
                ? HttpReply.error(503, ResponseMemoryLimiter.REJECTION_MESSAGE)
                : null;
    }
}
