package io.quorlite.server.internal.flow;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Flags;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorlite.datastore.DatastoreException;

/**
 * Counts incoming gRPC metadata (HTTP/2 headers) against the memory limit of {@link ResponseMemoryLimiter}. This is
 * needed because Netty buffers a header block until its last frame, which a client may never send. The handler is
 * placed directly before Netty's HTTP/2 handler. A request's first header frame, at most 16 KiB, is not counted.
 */
public final class MetadataMemoryHandler extends ChannelInboundHandlerAdapter {
    /** The number of copies of each HTTP/2 header byte in memory: one as received and one as decoded. */
    private static final int COPIES = 2;

    private static final String GOAWAY_MESSAGE =
            "the server does not have enough memory for this much request metadata; reconnect and retry later";

    // HTTP/2 frame header: length (3 bytes), type (1), flags (1), stream ID (4).
    private static final int TYPE_AT = 3;
    private static final int FLAGS_AT = 4;

    private final ClientConnection connection;
    private final ResponseMemoryLimiter memory;
    private final byte[] header = new byte[Http2CodecUtil.FRAME_HEADER_LENGTH];
    private int headerLength;
    /**
     * The number of incoming bytes to skip until the next HTTP/2 frame header; initially the length of the connection
     * preface.
     */
    private int rest = Http2CodecUtil.connectionPrefaceBuf().readableBytes();

    private long reservedBytes;
    private boolean lastFrame;
    private boolean rejected;

    public MetadataMemoryHandler(ClientConnection connection, ResponseMemoryLimiter memory) {
        this.connection = connection;
        this.memory = memory;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!rejected) {
            follow((ByteBuf) message);
        }
        if (rejected) {
            ReferenceCountUtil.release(message);
            return;
        }
        ctx.fireChannelRead(message);
        if (lastFrame && rest == 0) {
            release();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        release();
    }

    private void follow(ByteBuf bytes) {
        int at = bytes.readerIndex();
        int end = bytes.writerIndex();
        while (at < end && !rejected) {
            if (rest > 0) {
                int step = Math.min(rest, end - at);
                at += step;
                rest -= step;
            } else {
                header[headerLength++] = bytes.getByte(at++);
                if (headerLength == header.length) {
                    headerLength = 0;
                    frameBegins();
                }
            }
        }
    }

    private void frameBegins() {
        rest = (header[0] & 0xff) << 16 | (header[1] & 0xff) << 8 | (header[2] & 0xff);
        if (header[TYPE_AT] != Http2FrameTypes.CONTINUATION) {
            release(); // any previous header block is complete
            return;
        }
        lastFrame = (header[FLAGS_AT] & Http2Flags.END_HEADERS) != 0;
        try {
            memory.reserve((long) COPIES * rest);
            reservedBytes += (long) COPIES * rest;
        } catch (DatastoreException full) {
            rejected = true;
            connection.close("there is not enough memory for its request metadata", GOAWAY_MESSAGE);
        }
    }

    private void release() {
        memory.count(-reservedBytes);
        reservedBytes = 0;
        lastFrame = false;
    }
}
