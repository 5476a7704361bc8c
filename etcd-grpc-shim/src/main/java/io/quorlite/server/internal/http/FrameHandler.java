package io.quorlite.server.internal.http;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.quorlite.internal.support.Loggers;
import io.quorlite.jdbc.session.internal.Frames;
import io.quorlite.jdbc.session.internal.SessionStream;
import io.quorlite.server.internal.flow.ClientConnection;
import io.quorlite.server.internal.flow.ConnectionTimeout;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves a connection of the JDBC driver, which uses {@link Frames}. Its calls pass through the same interceptors as
 * gRPC's. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class FrameHandler extends ChannelDuplexHandler {
    private static final Logger LOG = Loggers.getLogger(FrameHandler.class);
    private static final Set<String> METHODS = Set.of(SessionStream.METHOD, Frames.LOGIN);

    /** How long a stopping server waits for the open call to send its status. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final HttpServerContext shared;
    private final ClientConnection connection;
    private @Nullable HttpCall call;
    private boolean closing;

    FrameHandler(HttpServerContext shared, Channel channel) {
        this.shared = shared;
        this.connection = ClientConnection.open(channel, null, shared.responseMemory());
    }

    static ChannelHandler decoder() {
        return new LengthFieldBasedFrameDecoder(Frames.HEADER_BYTES + Frames.CLIENT_BYTES_MAX, 1, Integer.BYTES);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.writeAndFlush(Unpooled.copiedBuffer(Frames.PREFACE, StandardCharsets.US_ASCII));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf frame = (ByteBuf) message;
        byte type = frame.readByte();
        byte[] payload = ByteBufUtil.getBytes(frame.skipBytes(Integer.BYTES));
        frame.release();
        HttpCall open = call;
        if (type == Frames.PING) {
            if (ctx.channel().isWritable()) { // a client that does not read must not make replies accumulate
                ctx.writeAndFlush(Unpooled.wrappedBuffer(Frames.frame(Frames.PING, new byte[0])));
            }
        } else if (type == Frames.HEADERS && open == null && !closing) {
            start(ctx, Frames.parseHeaders(payload));
        } else if (type != Frames.MESSAGE && type != Frames.END) {
            ctx.close();
        } else if (open != null && open.acceptsRequests()) { // the server may have ended the call already
            if (type == Frames.END) {
                open.endRequests();
            } else {
                open.receive(List.of(payload));
                ctx.channel().config().setAutoRead(!open.hasUndeliveredRequests());
            }
        }
    }

    private void start(ChannelHandlerContext ctx, Map<String, String> headers) {
        String name = Objects.requireNonNullElse(headers.remove(Frames.METHOD), "");
        var method = METHODS.contains(name) ? shared.methods().named(name) : null;
        FrameWriter output = new FrameWriter(ctx);
        if (method == null) {
            output.send(output.errorReply(Status.UNIMPLEMENTED));
            ctx.close();
            return;
        }
        Metadata metadata = new Metadata();
        headers.forEach((key, value) -> HttpMetadata.put(metadata, key, value));
        HttpCall begun = new HttpCall(
                method.getMethodDescriptor(),
                output,
                List.of(),
                output,
                ctx.channel(),
                HttpHandler.attributes(ctx, connection),
                connection,
                shared.counts().newServerStreamTracer(name, metadata));
        call = begun;
        begun.expectRequests(() -> ctx.channel().config().setAutoRead(true));
        begun.onEnd(() -> {
            call = null;
            ctx.channel().config().setAutoRead(true);
            if (closing) {
                ctx.close();
            }
        });
        begun.start(method.getServerCallHandler(), metadata);
    }

    /** Closes the connection after the open call has ended. gRPC calls this at shutdown. */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (call == null) {
            ctx.close(promise);
            return;
        }
        closing = true;
        new ConnectionTimeout(CLOSE_TIMEOUT).start(ctx);
        ctx.channel().closeFuture().addListener(closed -> promise.trySuccess());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent) {
            ctx.close();
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (call != null) {
            call.cancel();
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("JDBC connection closed", cause);
        ctx.close();
    }
}
