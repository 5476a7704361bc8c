package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.server.internal.flow.ConnectionTimeout;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a WebSocket's input into control frames and complete messages, each as one {@code BinaryWebSocketFrame}. An
 * incomplete message has the limits of an HTTP request body: on its size, its memory and its time to arrive.
 *
 * <p>Netty's frame aggregator is not used, because it keeps reading while the connection's reads are paused.
 */
final class WebSocketReader extends WebSocket13FrameDecoder {
    private final ResponseMemoryLimiter memory;
    private final int messageBytesMax;
    private final ConnectionTimeout timeout = new ConnectionTimeout(HttpBodyAggregator.REQUEST_TIMEOUT);
    private @Nullable ByteBuf fragments;
    private long chargedBytes;
    private boolean failed;

    WebSocketReader(ResponseMemoryLimiter memory, int messageBytesMax) {
        super(WebSocketDecoderConfig.newBuilder()
                .maxFramePayloadLength(messageBytesMax)
                .closeOnProtocolViolation(false)
                .build());
        this.memory = memory;
        this.messageBytesMax = messageBytesMax;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) throws Exception {
        super.channelRead(ctx, bytes);
        if (failed || ctx.isRemoved()) {
            return;
        }
        long buffered = actualReadableBytes() + (fragments == null ? 0L : fragments.readableBytes());
        long more = buffered - chargedBytes;
        chargedBytes = buffered;
        memory.count(more);
        if (buffered > 0) {
            timeout.start(ctx);
        } else {
            timeout.cancel();
        }
        if (more > 0 && buffered > HttpBodyAggregator.SMALL_BYTES) {
            try {
                memory.reserve(0); // only checks the limit: the bytes are buffered and counted already
            } catch (DatastoreException full) {
                failed = true;
                throw full;
            }
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
        if (failed) {
            in.skipBytes(in.readableBytes());
            return;
        }
        List<Object> frames = new ArrayList<>(1);
        super.decode(ctx, in, frames);
        for (Object frame : frames) {
            if (frame instanceof PingWebSocketFrame
                    || frame instanceof PongWebSocketFrame
                    || frame instanceof CloseWebSocketFrame) {
                out.add(frame);
            } else {
                append(ctx, (WebSocketFrame) frame, out);
            }
        }
    }

    private void append(ChannelHandlerContext ctx, WebSocketFrame frame, List<Object> out) {
        ByteBuf message = fragments == null ? ctx.alloc().heapBuffer(0) : fragments;
        fragments = message;
        try {
            if (frame.content().readableBytes() > messageBytesMax - message.readableBytes()) {
                failed = true;
                throw new CorruptedWebSocketFrameException(
                        WebSocketCloseStatus.MESSAGE_TOO_BIG,
                        "the message is larger than " + messageBytesMax + " bytes");
            }
            message.writeBytes(frame.content());
            if (frame.isFinalFragment()) {
                fragments = null;
                timeout.cancel();
                out.add(new BinaryWebSocketFrame(message));
            }
        } finally {
            frame.release();
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        timeout.cancel();
        memory.count(-chargedBytes);
        chargedBytes = 0;
        if (fragments != null) {
            fragments.release();
            fragments = null;
        }
    }
}
