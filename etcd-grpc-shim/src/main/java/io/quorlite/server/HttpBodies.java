package io.quorlite.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMessage;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.TooLongHttpContentException;
import io.quorlite.datastore.DatastoreException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates HTTP request bodies. A body is charged to the response memory limit from its arrival until
 * {@link HttpHandler} has read it.
 */
final class HttpBodies extends HttpObjectAggregator {
    /** The body size that is accepted even if memory is exhausted, so that small requests are always served. */
    private static final int SMALL_BYTES = 16 << 10;

    /** The time that a client has to send its complete request before it is disconnected. */
    static final long REQUEST_SECONDS_MAX = 60;

    private final UnreadAnswers memory;
    private int taken;
    private boolean begun;
    private boolean heard; // whether this read produced more than a partial header
    private @Nullable Future<?> patience; // the timeout of a request that arrives in several reads

    HttpBodies(UnreadAnswers memory, int bytesMax) {
        super(bytesMax);
        this.memory = memory;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object part) throws Exception {
        heard = true;
        super.channelRead(ctx, part);
    }

    @Override
    protected FullHttpMessage beginAggregation(HttpMessage request, ByteBuf body) throws Exception {
        begun = true;
        return super.beginAggregation(request, body);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if ((begun || !heard) && patience == null) {
            patience = ctx.executor().schedule((Runnable) ctx::close, REQUEST_SECONDS_MAX, TimeUnit.SECONDS);
        }
        heard = false;
        super.channelReadComplete(ctx);
    }

    private void hasCome() {
        begun = false;
        if (patience != null) {
            patience.cancel(false);
            patience = null;
        }
    }

    @Override
    protected void aggregate(FullHttpMessage request, HttpContent more) throws Exception {
        super.aggregate(request, more);
        int bytes = more.content().readableBytes();
        taken += bytes;
        if (taken <= SMALL_BYTES) {
            memory.count(bytes);
            return;
        }
        try {
            memory.reserve(bytes);
        } catch (DatastoreException full) {
            memory.count(bytes); // still held; released when the connection closes
            throw full;
        }
    }

    @Override
    protected void finishAggregation(FullHttpMessage request) throws Exception {
        super.finishAggregation(request);
        hasCome();
        taken = 0; // HttpHandler releases the memory
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage request) {
        ctx.fireExceptionCaught(
                new TooLongHttpContentException("the request is larger than " + maxContentLength() + " bytes"));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) throws Exception {
        hasCome();
        memory.count(-taken);
        taken = 0;
        super.handlerRemoved(ctx);
    }
}
