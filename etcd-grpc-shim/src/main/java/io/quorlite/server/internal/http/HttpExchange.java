package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.quorlite.server.internal.flow.CallOrigin;
import io.quorlite.server.internal.flow.ConnectionTimeout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request to an {@link HttpService}, and its JSON response. One thread at a time may respond; any thread may call
 * {@link #isOpen}.
 */
public final class HttpExchange {
    private static final String JSON = "application/json";
    private static final String BEARER = "Bearer";

    private final ChannelHandlerContext ctx;
    private final HttpServerContext shared;
    private final HttpRequest head;
    private final HttpResponseWriter writer;
    private final String path;
    private final String authorization;
    private final CallOrigin origin;
    private final byte[] body;
    private final Runnable onEnd;
    private boolean begun;

    /** @param onEnd runs on the event loop after the response has been sent or aborted */
    HttpExchange(
            ChannelHandlerContext ctx,
            HttpServerContext shared,
            FullHttpRequest request,
            String path,
            CallOrigin origin,
            HttpResponseWriter writer,
            Runnable onEnd) {
        this.ctx = ctx;
        this.shared = shared;
        this.head =
                new DefaultHttpRequest(request.protocolVersion(), request.method(), request.uri(), request.headers());
        this.writer = writer;
        this.path = path;
        this.authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        this.origin = origin;
        this.body = ByteBufUtil.getBytes(request.content());
        this.onEnd = onEnd;
    }

    public String method() {
        return head.method().name();
    }

    public String path() {
        return path;
    }

    /** Returns the token in the {@code Authorization} header, or an empty string if there is none. */
    public String token() {
        boolean bearer = authorization.regionMatches(true, 0, BEARER, 0, BEARER.length());
        return authorization.substring(bearer ? BEARER.length() : 0).strip();
    }

    /**
     * Returns the values of a query parameter.
     *
     * @throws IllegalArgumentException if the query is malformed
     */
    public List<String> query(String name) {
        return new QueryStringDecoder(head.uri()).parameters().getOrDefault(name, List.of());
    }

    public CallOrigin origin() {
        return origin;
    }

    public byte[] body() {
        return body;
    }

    public ScheduledExecutorService eventLoop() {
        return ctx.executor();
    }

    public boolean requestsWebSocket() {
        return WebSocketHandshake.isRequested(head);
    }

    /**
     * Switches the connection to a WebSocket, which ends the exchange. Must be called within {@link HttpService#serve}.
     *
     * @param subprotocols the subprotocols of the service, the preferred one first. A client may offer none at all.
     * @return null, or why the upgrade request is invalid; the service must then abort the exchange
     */
    public @Nullable String upgrade(
            List<String> subprotocols, Function<WebSocketSession, WebSocketSession.Receiver> receivers) {
        String problem = WebSocketHandshake.problem(head);
        if (problem != null) {
            return problem;
        }
        String protocol = WebSocketHandshake.negotiate(head.headers(), subprotocols);
        if (protocol == null && head.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL)) {
            return "cannot open a WebSocket: the client must offer one of the subprotocols "
                    + String.join(", ", subprotocols);
        }
        shared.responseMemory().count(-body.length);
        var unused = ctx.writeAndFlush(WebSocketHandshake.response(head.headers(), protocol));
        WebSocketSession socket = new WebSocketSession(ctx, shared);
        socket.install(receivers.apply(socket));
        return null;
    }

    /** Returns whether the client is still connected. */
    public boolean isOpen() {
        return ctx.channel().isActive();
    }

    /** Returns whether a part of the response has been sent. */
    public boolean hasBegun() {
        return begun;
    }

    /**
     * Sends a part of a successful response, and blocks until the socket has taken it. Must not run on an event loop.
     *
     * @throws IOException if the client has disconnected or does not read
     */
    public void send(ByteBuffer part) throws IOException {
        CompletableFuture<Boolean> sent = sendAsync(JSON, part);
        try {
            if (!sent.get(HttpHandler.UNREAD_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("the client has disconnected");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the server is stopping", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the client does not read the response", e);
        }
    }

    /**
     * Sends a part of a successful response. Completes after the socket has taken the part, or with false if the client
     * has disconnected.
     */
    public CompletableFuture<Boolean> sendAsync(String contentType, ByteBuffer part) {
        boolean first = !begun;
        begun = true;
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        onLoop(() -> {
            if (first) {
                writer.begin(contentType);
            }
            var unused = writer.part(Unpooled.wrappedBuffer(part), false)
                    .addListener(done -> sent.complete(done.isSuccess()));
            writer.flush();
        });
        return sent;
    }

    /** Sends the last or only part of a successful response, without blocking. */
    public void finish(ByteBuffer part) {
        boolean only = !begun;
        onLoop(() -> {
            if (only) {
                writer.begin(JSON, part.remaining());
            }
            var unused = writer.part(Unpooled.wrappedBuffer(part), true);
            endAfter(writer.end());
        });
    }

    /**
     * Responds with an error. If the response has begun, closes the connection instead, so that the client sees it as
     * incomplete.
     */
    public void abort(int status, String json) {
        boolean close = begun;
        onLoop(() -> endAfter(close ? ctx.close() : writer.send(new HttpReply(status, JSON, json, true, ""))));
    }

    private void endAfter(ChannelFuture last) {
        ConnectionTimeout.limit(ctx, last, HttpHandler.UNREAD_TIMEOUT);
        var unused = last.addListener(done -> onEnd.run());
    }

    private void onLoop(Runnable task) {
        try {
            ctx.executor().execute(task);
        } catch (RejectedExecutionException stopped) {
            // The server has stopped, and has closed the connection.
        }
    }
}
