package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.TooLongHttpContentException;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.server.internal.flow.ConnectionTimeout;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import java.time.Duration;

/**
 * Collects the chunks of an HTTP request body into one request. The body counts against the memory limit of
 * {@link ResponseMemoryLimiter} from its arrival until {@link HttpHandler} has parsed it.
 */
public final class HttpBodyAggregator extends HttpObjectAggregator {
    /** The body size that is accepted even if memory is exhausted, so that small requests are always served. */
    static final int SMALL_BYTES = 16 << 10;

    /** The time that a client has to send its complete request before it is disconnected. */
    public static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    private final ResponseMemoryLimiter memory;
    private int chargedBytes;
    private boolean begun;
    // whether this socket read produced an HTTP message, rather than just part of the headers
    private boolean receivedPart;
    // this timer runs while an incomplete request waits for further socket reads
    private final ConnectionTimeout timeout = new ConnectionTimeout(REQUEST_TIMEOUT);

    HttpBodyAggregator(ResponseMemoryLimiter memory, int bytesMax) {
        super(bytesMax);
        this.memory = memory;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object part) throws Exception {
        receivedPart = true;
        super.channelRead(ctx, part);
    }

    @Override
    protected FullHttpMessage beginAggregation(HttpMessage request, ByteBuf body) throws Exception {
        begun = true;
        return super.beginAggregation(request, body);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (begun || !receivedPart) {
            timeout.start(ctx);
        }
        receivedPart = false;
        super.channelReadComplete(ctx);
    }

    private void requestComplete() {
        begun = false;
        timeout.cancel();
    }

    @Override
    protected void aggregate(FullHttpMessage request, HttpContent more) throws Exception {
        super.aggregate(request, more);
        int bytes = more.content().readableBytes();
        chargedBytes += bytes;
        if (chargedBytes <= SMALL_BYTES) {
            memory.count(bytes);
            return;
        }
        try {
            memory.reserve(bytes);
        } catch (DatastoreException full) {
            memory.count(bytes); // already buffered, so count them until the connection closes
            throw full;
        }
    }

    @Override
    protected void finishAggregation(FullHttpMessage request) throws Exception {
        super.finishAggregation(request);
        requestComplete();
        chargedBytes = 0; // HttpHandler releases the memory
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage request) {
        ctx.fireExceptionCaught(
                new TooLongHttpContentException("the request is larger than " + maxContentLength() + " bytes"));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) throws Exception {
        requestComplete();
        memory.count(-chargedBytes);
        chargedBytes = 0;
        super.handlerRemoved(ctx);
    }
}
