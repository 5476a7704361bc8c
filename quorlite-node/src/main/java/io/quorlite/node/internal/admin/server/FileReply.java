package io.quorlite.node.internal.admin.server;

import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpChunkedInput;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.stream.ChunkedNioStream;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import org.slf4j.Logger;

/** Streams a file as an HTTP response with flow control, and then closes the connection. */
final class FileReply {
    private static final Logger LOG = Loggers.getLogger(FileReply.class);
    private static final int CHUNK_BYTES = 64 << 10;

    private FileReply() {}

    static void send(ChannelHandlerContext ctx, int status, String contentType, FileChannel file) {
        try {
            HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
            head.headers().set("Cache-Control", "no-store");
            head.headers().set(HttpHeaderNames.CONTENT_LENGTH, file.size());
            head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            var unused = ctx.write(head);
            // ChunkedNioStream advances the file channel's position, which shows the store that the download is making
            // progress
            ChunkedNioStream content = new ChunkedNioStream(file.position(0), CHUNK_BYTES);
            var unusedEnd = ctx.writeAndFlush(new HttpChunkedInput(content))
                    .addListener(done -> close(file))
                    .addListener(ChannelFutureListener.CLOSE);
        } catch (IOException e) {
            LOG.warn("cannot send a file to an admin API client", e);
            close(file);
            var unused = ctx.close();
        }
    }

    private static void close(FileChannel file) {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("cannot close a file after sending it to an admin API client", e);
        }
    }
}
