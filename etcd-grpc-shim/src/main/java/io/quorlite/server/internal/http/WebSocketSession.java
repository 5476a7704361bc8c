package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorlite.server.internal.flow.ConnectionTimeout;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A connection that was upgraded to a WebSocket. The session handles control frames and the closing handshake, and
 * passes messages to a {@link Receiver}. Confined to the connection's event loop, except for {@link #isOpen} and
 * {@link #send}.
 */
public final class WebSocketSession {
    /** How long the client has to complete the closing handshake before it is disconnected. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** The maximum length of the reason in a close frame, in bytes. */
    private static final int REASON_BYTES_MAX = 123;

    /** The protocol on top of a WebSocket. Called on the connection's event loop. */
    public interface Receiver {
        /** Starts the protocol, before the first message. */
        void start();

        void receive(byte[] message);

        /** Closes the WebSocket, because an incoming message has exceeded the server's memory limit. */
        void outOfMemory();

        /** Ends the protocol, because the client has closed or broken the connection. May be called more than once. */
        void disconnected();
    }

    /** The reasons for which a protocol closes its WebSocket. */
    public enum CloseCode {
        GOING_AWAY(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE),
        PROTOCOL_ERROR(WebSocketCloseStatus.PROTOCOL_ERROR),
        POLICY_VIOLATION(WebSocketCloseStatus.POLICY_VIOLATION),
        TRY_AGAIN_LATER(WebSocketCloseStatus.TRY_AGAIN_LATER);

        private final int code;

        CloseCode(WebSocketCloseStatus status) {
            this.code = status.code();
        }
    }

    private final ChannelHandlerContext http;
    private final HttpServerContext shared;
    private final WebSocketWriter writer;
    private final ConnectionTimeout closeTimeout = new ConnectionTimeout(CLOSE_TIMEOUT);
    private final ConnectionTimeout unreadTimeout = new ConnectionTimeout(HttpHandler.UNREAD_TIMEOUT);
    private volatile boolean closing;
    private int unsentParts;

    /** @param http the context of the connection's {@link HttpHandler} */
    WebSocketSession(ChannelHandlerContext http, HttpServerContext shared) {
        this.http = http;
        this.shared = shared;
        this.writer = new WebSocketWriter(http);
    }

    WebSocketWriter writer() {
        return writer;
    }

    /** Replaces the connection's HTTP codec with the WebSocket codec. The 101 response must already be written. */
    void install(Receiver receiver) {
        http.pipeline()
                .addBefore(http.name(), null, new WebSocket13FrameEncoder(false))
                .addBefore(http.name(), null, new WebSocketReader(shared.responseMemory(), shared.bodyBytesMax()))
                .addBefore(http.name(), null, new Frames(receiver));
        http.pipeline().remove(HttpBodyAggregator.class);
        setReading(true);
        receiver.start(); // safe: the receiver writes only in a later event loop task
        http.pipeline()
                .remove(HttpServerCodec.class); // removal may forward bytes that arrived with the upgrade request
    }

    public ScheduledExecutorService eventLoop() {
        return http.executor();
    }

    /** Returns whether the client is connected, and neither side has begun to close the WebSocket. */
    public boolean isOpen() {
        return !closing && http.channel().isActive();
    }

    /** Pauses or resumes reading. Messages that were already read from the socket still arrive. */
    public void setReading(boolean reading) {
        http.channel().config().setAutoRead(reading || closing);
    }

    /**
     * Sends one text message, without blocking. A client that stops reading is disconnected.
     *
     * @return completes, normally on the event loop, after the socket has taken the message or the connection has
     *     closed
     */
    public CompletableFuture<Void> send(List<ByteBuffer> parts) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        if (http.executor().inEventLoop()) {
            write(parts, sent);
            return sent;
        }
        try {
            http.executor().execute(() -> write(parts, sent));
        } catch (RejectedExecutionException stopped) {
            sent.complete(null);
        }
        return sent;
    }

    private void write(List<ByteBuffer> parts, CompletableFuture<Void> sent) {
        if (!isOpen()) {
            sent.complete(null);
            return;
        }
        unsentParts += parts.size();
        for (int i = 0; i < parts.size(); i++) {
            boolean last = i == parts.size() - 1;
            var unused = writer.part(Unpooled.wrappedBuffer(parts.get(i)), last).addListener(done -> {
                unsentParts--;
                unreadTimeout.cancel();
                watchUnsentParts();
                if (last) {
                    sent.complete(null);
                }
            });
        }
        writer.flush();
        watchUnsentParts();
    }

    private void watchUnsentParts() {
        if (unsentParts > 0) {
            unreadTimeout.start(http);
        }
    }

    /** Begins the closing handshake, after the messages that were sent so far. Idempotent. */
    public void close(CloseCode code, String reason) {
        String ascii = reason.replaceAll("\\P{ASCII}", "?");
        var unused = writer.close(
                WebSocketCloseStatus.valueOf(code.code),
                ascii.substring(0, Math.min(ascii.length(), REASON_BYTES_MAX)));
        awaitClose();
    }

    /**
     * Discards further input until the client responds to the close frame or a timeout expires. Closing immediately
     * could send a TCP reset, and the client would lose the last responses.
     */
    void awaitClose() {
        closing = true;
        setReading(true);
        closeTimeout.start(http);
    }

    private final class Frames extends ChannelInboundHandlerAdapter {
        private final Receiver receiver;

        Frames(Receiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object frame) {
            try {
                if (frame instanceof BinaryWebSocketFrame message && !closing) {
                    receiver.receive(ByteBufUtil.getBytes(message.content()));
                } else if (frame instanceof PingWebSocketFrame ping) {
                    writer.pong(ping.content());
                } else if (frame instanceof CloseWebSocketFrame) {
                    awaitClose();
                    receiver.disconnected();
                    var unused = writer.end().addListener(sent -> ctx.close());
                }
            } finally {
                ReferenceCountUtil.release(frame);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            receiver.disconnected();
            ctx.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof CorruptedWebSocketFrameException invalid) {
                awaitClose();
                receiver.disconnected();
                var unused = writer.close(
                        invalid.closeStatus(), invalid.closeStatus().reasonText());
            } else if (ResponseMemoryLimiter.isRejection(cause)) {
                receiver.outOfMemory();
            } else {
                ctx.fireExceptionCaught(cause);
            }
        }
    }
}
