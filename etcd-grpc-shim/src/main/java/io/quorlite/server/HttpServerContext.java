package io.quorlite.server;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;

/**
 * The state that all HTTP/1.1 connections of a server share.
 *
 * @param answers the memory limiter for request bodies and responses
 * @param messageBytesMax the size limit of a decoded request message
 */
record HttpServerContext(
        HttpPaths probes,
        HttpMethods methods,
        CorsPolicy pages,
        ResponseMemoryLimiter answers,
        CallCounts counts,
        int messageBytesMax) {
    /** The ratio of the body limit to the message limit. Base64 adds a third, and JSON may contain whitespace. */
    private static final int BODY_FACTOR = 2;

    /** Adds the HTTP/1.1 handlers to the pipeline after {@code ctx}. */
    void addAfter(ChannelHandlerContext ctx) {
        ctx.pipeline()
                .addAfter(ctx.name(), null, new HttpHandler(this))
                .addAfter(ctx.name(), null, new HttpBodyAggregator(answers, BODY_FACTOR * messageBytesMax))
                .addAfter(ctx.name(), null, new HttpServerCodec());
    }
}
