package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Set;

/** Writes the HTTP response to one request, either at once or in parts. Confined to the connection's event loop. */
final class HttpResponseWriter implements CallOutput {
    private final ChannelHandlerContext ctx;
    private final HttpHeaders requestHeaders;
    private final CorsPolicy cors;
    /** Whether the client supports chunked encoding. For HTTP/1.0 clients, closing the connection ends the response. */
    private final boolean chunked;

    private boolean keepAlive;

    HttpResponseWriter(ChannelHandlerContext ctx, HttpRequest request, CorsPolicy cors) {
        this.ctx = ctx;
        this.requestHeaders = request.headers();
        this.cors = cors;
        this.chunked = request.protocolVersion().isKeepAliveDefault();
        this.keepAlive = HttpUtil.isKeepAlive(request);
    }

    /** Returns whether the connection stays open for further requests after this response. */
    boolean keepsAlive() {
        return keepAlive;
    }

    @Override
    public ChannelFuture send(HttpReply reply) {
        ByteBuf body = Unpooled.copiedBuffer(reply.body(), StandardCharsets.UTF_8);
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()), body);
        if (!reply.allow().isEmpty()) {
            response.headers().set("Allow", reply.allow());
        }
        if (reply.noSniff()) {
            response.headers().set("X-Content-Type-Options", "nosniff");
        }
        addHeaders(response, reply.contentType());
        response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        return ctx.writeAndFlush(response);
    }

    /** Sends a response with {@code Connection: close}, for a request that was not read completely. */
    static ChannelFuture sendAndClose(ChannelHandlerContext ctx, HttpReply reply) {
        HttpRequest unread = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        HttpUtil.setKeepAlive(unread, false);
        return new HttpResponseWriter(ctx, unread, new CorsPolicy(Set.of())).send(reply);
    }

    /** Writes the headers of a response whose body of {@code length} bytes follows in parts. */
    @Override
    public void begin(String contentType, long length) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, length);
        addHeaders(response, contentType);
        var unused = ctx.write(response);
    }

    /** Writes the headers of a streamed response of unknown length. */
    @Override
    public void begin(String contentType) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        keepAlive &= chunked;
        HttpUtil.setTransferEncodingChunked(response, chunked);
        response.headers().set("X-Accel-Buffering", "no"); // nginx would hold events back until its buffer is full
        addHeaders(response, contentType);
        var unused = ctx.write(response);
    }

    @Override
    public ChannelFuture part(ByteBuf part, boolean last) {
        return ctx.write(new DefaultHttpContent(part));
    }

    @Override
    public void flush() {
        ctx.flush();
    }

    @Override
    public ChannelFuture end() {
        return ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    private void addHeaders(HttpResponse response, String contentType) {
        HttpHeaders headers = response.headers();
        if (!contentType.isEmpty()) {
            headers.set("Content-Type", contentType);
        }
        headers.set("Date", DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC)));
        cors.addHeaders(requestHeaders, headers);
        HttpUtil.setKeepAlive(response, keepAlive);
    }
}
