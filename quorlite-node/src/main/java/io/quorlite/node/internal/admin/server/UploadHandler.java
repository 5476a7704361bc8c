package io.quorlite.node.internal.admin.server;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.ErrorReply;
import io.quorlite.server.internal.access.OperationGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Streams the body of an upload request to a file, with backpressure from the disk. It then passes on a request whose
 * body is the file's name. The handler precedes the in-memory aggregator for other requests, and is confined to the
 * connection's event loop.
 */
final class UploadHandler extends ChannelInboundHandlerAdapter {
    /**
     * The Netty user event that is fired for each chunk of an upload, so that {@link RequestTimeoutHandler} restarts
     * its timeout.
     */
    static final Object CHUNK_RECEIVED = new Object();

    private final Routes routes;
    private final HandlerThreads threads;
    private final List<HttpContent> waiting = new ArrayList<>();
    private @Nullable Uploading uploading; // the connection's upload, if any; stays set until the connection closes
    private boolean writing;
    private boolean discarding; // whether to drop further input: an upload is the last request on its connection

    /**
     * A file upload in progress.
     *
     * @param access the permission that the upload's route requires, which selects the thread pool that writes the file
     */
    private record Uploading(HttpRequest head, OperationGroup group, Uploads.Upload upload) {}

    UploadHandler(Routes routes, HandlerThreads threads) {
        this.routes = routes;
        this.threads = threads;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (discarding) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (message instanceof HttpRequest head) {
            if (begin(ctx, head)) {
                return;
            }
        } else if (uploading != null && message instanceof HttpContent content) {
            waiting.add(content);
            if (!writing) {
                write(ctx, uploading);
            }
            return;
        }
        ctx.fireChannelRead(message);
    }

    /**
     * Starts an upload if the request's route accepts a file. Returns true if the route does, in which case this method
     * has handled the request and the caller must not pass it down the pipeline.
     */
    private boolean begin(ChannelHandlerContext ctx, HttpRequest head) {
        Routes.Match match = routes.find(head.method().name(), new QueryStringDecoder(head.uri()).path());
        Uploads uploads = match == null ? null : match.route().uploads();
        if (match == null || uploads == null || !head.decoderResult().isSuccess()) {
            return false;
        }
        OperationGroup group = match.route().group();
        if (CrossSiteRequests.isCrossSiteWrite(head.method().name(), head.headers())
                || !RequestHandler.caller(ctx.channel()).isAllowed(group)) {
            discarding = true;
            ctx.fireChannelRead(withBody(head, "")); // RequestHandler repeats these checks and sends the error response
            return true;
        }
        try {
            uploading = new Uploading(head, group, uploads.begin(HttpUtil.getContentLength(head, -1L)));
        } catch (IOException | RuntimeException e) {
            reject(ctx, e);
            return true;
        }
        ctx.channel().config().setAutoRead(false);
        if (HttpUtil.is100ContinueExpected(head)) {
            var unused = ctx.writeAndFlush(new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
        }
        ctx.read();
        return true;
    }

    private void write(ChannelHandlerContext ctx, Uploading to) {
        List<HttpContent> chunks = List.copyOf(waiting);
        waiting.clear();
        writing = true;
        try {
            threads.of(to.group()).execute(() -> {
                Throwable failure = null;
                try {
                    for (HttpContent chunk : chunks) {
                        write(chunk.content(), to.upload());
                    }
                } catch (IOException | RuntimeException e) {
                    failure = e;
                } finally {
                    chunks.forEach(ReferenceCountUtil::release);
                }
                boolean last = chunks.get(chunks.size() - 1) instanceof LastHttpContent;
                Throwable failed = failure;
                ctx.executor().execute(() -> written(ctx, to, last, failed));
            });
        } catch (RejectedExecutionException e) {
            chunks.forEach(ReferenceCountUtil::release);
            reject(
                    ctx,
                    new AgentException(ErrorKind.UNREACHABLE, "BUSY", "the node is busy or stopping; try again", ""));
        }
    }

    private static void write(ByteBuf bytes, Uploads.Upload upload) throws IOException {
        while (bytes.isReadable()) {
            bytes.readBytes(upload.channel(), bytes.readableBytes());
        }
    }

    private void written(ChannelHandlerContext ctx, Uploading to, boolean last, @Nullable Throwable failure) {
        writing = false;
        if (failure != null) {
            reject(ctx, failure);
        } else if (last) {
            discarding = true;
            ctx.channel().config().setAutoRead(true);
            ctx.fireChannelRead(withBody(to.head(), to.upload().name()));
        } else {
            ctx.fireUserEventTriggered(CHUNK_RECEIVED);
            if (waiting.isEmpty()) {
                ctx.read();
            } else {
                write(ctx, to);
            }
        }
    }

    private void reject(ChannelHandlerContext ctx, Throwable reason) {
        discarding = true;
        ctx.channel().config().setAutoRead(true);
        RequestHandler.respond(ctx, AdminReply.error(ErrorReply.of(ErrorTranslator.toAgentException(reason))), false);
    }

    private static FullHttpRequest withBody(HttpRequest head, String body) {
        ByteBuf content = Unpooled.copiedBuffer(body, StandardCharsets.US_ASCII);
        FullHttpRequest request =
                new DefaultFullHttpRequest(head.protocolVersion(), head.method(), head.uri(), content);
        request.headers().set(head.headers()).remove(HttpHeaderNames.EXPECT);
        // the uploaded file is deleted when the connection closes
        request.headers().set(HttpHeaderNames.CONNECTION, "close");
        return request;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
        discarding = true;
        if (uploading != null) {
            uploading.upload().end();
        }
        ctx.fireChannelInactive();
    }
}
