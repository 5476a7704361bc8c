package io.quorlite.server.internal.flow;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;

/**
 * Reports each outgoing HTTP/2 DATA frame to its {@link ClientConnection}. Flow control releases a frame only after the
 * client has read earlier ones, so these reports distinguish a client that reads a large response slowly from one that
 * has stopped reading. The handler sits between Netty's HTTP/2 codec and the socket, and relies on the codec writing
 * each frame header as a separate buffer.
 */
public final class ResponseProgressHandler extends ChannelOutboundHandlerAdapter {
    // HTTP/2 frame header: length (3 bytes), type (1), flags (1), stream ID (4).
    private static final int TYPE_AT = 3;
    private static final int STREAM_AT = 5;

    private final ClientConnection connection;

    public ResponseProgressHandler(ClientConnection connection) {
        this.connection = connection;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf part && part.readableBytes() == Http2CodecUtil.FRAME_HEADER_LENGTH) {
            int at = part.readerIndex();
            if (part.getByte(at + TYPE_AT) == Http2FrameTypes.DATA) {
                connection.recordProgress(part.getInt(at + STREAM_AT));
            }
        }
        var unused = ctx.write(message, promise);
    }
}
