package io.quorlite.agent.admin.server;

import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose next request does not arrive completely within the timeout, even if bytes keep arriving.
 * For a file upload, the timeout applies to each chunk. This handler sits between the request aggregator and the
 * request handler.
 */
final class RequestTimeoutHandler extends ChannelDuplexHandler {
    private final Limits limits;
    private final @Nullable UnauthenticatedConnections unauthenticated;
    private boolean authenticated; // whether the client has authenticated
    private @Nullable Future<?> deadline; // the scheduled close of the connection; set only while a request is awaited

    /**
     * The time that a client has to send a complete request, measured from when it connected or received the previous
     * response.
     *
     * @param strangers the timeout for unauthenticated clients, which includes the TLS handshake
     * @param others the timeout for authenticated clients
     */
    record Limits(Duration strangers, Duration others) {
        static final Limits DEFAULT = new Limits(Duration.ofSeconds(10), Duration.ofSeconds(60));
    }

    /**
     * Creates the handler.
     *
     * @param unauthenticated the port's unauthenticated connections; null for a Unix socket, whose clients are all trusted
     */
    RequestTimeoutHandler(Limits limits, @Nullable UnauthenticatedConnections unauthenticated) {
        this.limits = limits;
        this.unauthenticated = unauthenticated;
        this.authenticated = unauthenticated == null;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (unauthenticated != null) {
            unauthenticated.add(ctx.channel());
        }
        await(ctx);
        ctx.fireChannelActive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == UploadHandler.CHUNK_RECEIVED) {
            await(ctx);
        }
        boolean handshakeSucceeded = event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess();
        if (handshakeSucceeded
                && !authenticated
                && RequestHandler.caller(ctx.channel()).kind() != AdminCaller.Kind.ANONYMOUS) {
            untrack(ctx);
            authenticated = true;
            await(ctx);
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof FullHttpRequest) {
            stopWaiting();
            if (unauthenticated != null && !authenticated) {
                unauthenticated.markBusy(ctx.channel());
            }
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        var unused = ctx.write(message, promise);
        if (ctx.channel().isActive()) {
            if (unauthenticated != null && !authenticated) {
                unauthenticated.markIdle(ctx.channel());
            }
            await(ctx);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopWaiting();
        untrack(ctx);
        ctx.fireChannelInactive();
    }

    private void untrack(ChannelHandlerContext ctx) {
        if (unauthenticated != null && !authenticated) {
            unauthenticated.remove(ctx.channel());
        }
    }

    private void await(ChannelHandlerContext ctx) {
        stopWaiting();
        long millis = (authenticated ? limits.others() : limits.strangers()).toMillis();
        deadline = ctx.executor().schedule((Runnable) ctx::close, millis, TimeUnit.MILLISECONDS);
    }

    private void stopWaiting() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }
}
