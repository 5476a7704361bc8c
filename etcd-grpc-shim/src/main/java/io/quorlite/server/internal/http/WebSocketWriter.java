package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Writes each response of a call as one text message of a WebSocket. Confined to the connection's event loop. */
final class WebSocketWriter implements CallOutput {
    private final ChannelHandlerContext ctx;
    private boolean inMessage;
    private boolean pongUnsent;
    private @Nullable ByteBuf nextPong;
    private @Nullable ChannelFuture closeFrame;

    WebSocketWriter(ChannelHandlerContext ctx) {
        this.ctx = ctx;
    }

    @Override
    public ChannelFuture send(HttpReply reply) {
        var unused = part(Unpooled.copiedBuffer(reply.body(), StandardCharsets.UTF_8), true);
        return end();
    }

    @Override
    public void begin(String contentType, long length) {}

    @Override
    public void begin(String contentType) {}

    /** Writes one fragment, so that a slow client's progress through a large response can be observed. */
    @Override
    public ChannelFuture part(ByteBuf part, boolean last) {
        if (last && part.isReadable() && part.getByte(part.writerIndex() - 1) == '\n') {
            part.writerIndex(part.writerIndex() - 1); // drop the newline: WebSocket messages need no delimiter
        }
        WebSocketFrame frame =
                inMessage ? new ContinuationWebSocketFrame(last, 0, part) : new TextWebSocketFrame(last, 0, part);
        inMessage = !last;
        return ctx.write(frame);
    }

    @Override
    public void flush() {
        ctx.flush();
    }

    @Override
    public ChannelFuture end() {
        return close(WebSocketCloseStatus.NORMAL_CLOSURE, "");
    }

    /** Sends the close frame, unless one was already sent. {@code reason} must have at most 123 bytes. */
    ChannelFuture close(WebSocketCloseStatus status, String reason) {
        if (closeFrame == null) {
            closeFrame = ctx.writeAndFlush(new CloseWebSocketFrame(status, reason));
        }
        return closeFrame;
    }

    /**
     * Responds to a ping. While a pong is unsent, only the latest ping is remembered, so that a client that does not
     * read cannot make pongs accumulate.
     */
    void pong(ByteBuf ping) {
        nextPong = Unpooled.copiedBuffer(ping);
        sendNextPong();
    }

    private void sendNextPong() {
        ByteBuf payload = nextPong;
        if (payload == null || pongUnsent || closeFrame != null) {
            return;
        }
        nextPong = null;
        pongUnsent = true;
        var unused = ctx.writeAndFlush(new PongWebSocketFrame(payload)).addListener(sent -> {
            pongUnsent = false;
            sendNextPong();
        });
    }
}
