package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateHandler;
import io.quorlite.server.internal.flow.PipelineLimit;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.metrics.CallCounts;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The state that all HTTP connections of a server share.
 *
 * @param probes the GET endpoints, such as health checks and metrics
 * @param responseMemory the memory limiter for request bodies and responses
 * @param messageBytesMax the size limit of a decoded request message
 */
public record HttpServerContext(
        HttpPaths probes,
        HttpMethods methods,
        CorsPolicy cors,
        ResponseMemoryLimiter responseMemory,
        CallCounts counts,
        int messageBytesMax) {
    /**
     * How many times larger than the gRPC message size limit an HTTP request body may be. In JSON, Base64 adds a third
     * to the size, and there may be whitespace.
     */
    private static final int BODY_FACTOR = 2;

    /**
     * The size limit of all headers of a request. etcd allows 1 MiB, but Netty's decoder keeps a buffer for the longest
     * line, which must stay near the heap that is set aside for a connection.
     */
    static final int HEADER_BYTES_MAX = 32 << 10;

    private static final int LINE_BYTES_MAX = 4 << 10;
    private static final int CHUNK_BYTES = 8 << 10;

    /** Returns the size limit of a request body or a WebSocket message. */
    int bodyBytesMax() {
        return BODY_FACTOR * messageBytesMax;
    }

    /**
     * Adds the HTTP/1.1 handlers to the pipeline after {@code ctx}.
     *
     * @param closesIdle whether to close the connection if it is idle between requests, because anyone can occupy the
     *     listener's connections
     */
    public void addAfter(ChannelHandlerContext ctx, boolean closesIdle) {
        HeaderMemory headers = new HeaderMemory(responseMemory, false);
        ctx.pipeline()
                .addAfter(ctx.name(), null, new HttpHandler(this, closesIdle))
                .addAfter(ctx.name(), null, new HttpBodyAggregator(responseMemory, bodyBytesMax()))
                .addAfter(ctx.name(), null, new PipelineLimit())
                .addAfter(ctx.name(), null, headers)
                .addAfter(ctx.name(), null, codec(headers));
    }

    /**
     * Adds the handlers of the JDBC driver's frames to the pipeline after {@code ctx}.
     *
     * @param idle the time without any frame after which the connection closes; zero for never
     */
    public void addFramesAfter(ChannelHandlerContext ctx, Duration idle) {
        ctx.pipeline()
                .addAfter(ctx.name(), null, new FrameHandler(this, ctx.channel()))
                .addAfter(ctx.name(), null, FrameHandler.decoder())
                .addAfter(ctx.name(), null, new IdleStateHandler(idle.toMillis(), 0, 0, TimeUnit.MILLISECONDS));
    }

    static HttpServerCodec codec(HeaderMemory memory) {
        return new HttpServerCodec(new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setMaxChunkSize(CHUNK_BYTES)
                .setHeadersFactory(new LimitedHeaders(DefaultHttpHeadersFactory.headersFactory(), memory::add))
                .setTrailersFactory(new LimitedHeaders(DefaultHttpHeadersFactory.trailersFactory(), memory::add)));
    }

    /** Adds the HTTP handlers to the pipeline of a stream that {@link Http2Router} has opened. */
    public void addToStream(ChannelPipeline stream) {
        stream.addLast(
                new HeaderMemory(responseMemory, true),
                new HttpBodyAggregator(responseMemory, bodyBytesMax()),
                new HttpHandler(this, false));
    }
}
