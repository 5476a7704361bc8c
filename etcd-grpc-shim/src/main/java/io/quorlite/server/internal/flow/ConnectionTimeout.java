package io.quorlite.server.internal.flow;

import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A timer that closes a connection whose client makes no progress. The owner defines progress, such as a complete
 * request or a written chunk, by when it cancels or restarts the timer. Closing the connection also cancels the timer.
 * Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // adding or removing a listener returns the same future
public final class ConnectionTimeout {
    private final Duration timeout;
    private final ChannelFutureListener onClose = closed -> cancel();
    private @Nullable Running running;

    private record Running(Future<?> expiry, ChannelFuture closed) {}

    public ConnectionTimeout(Duration timeout) {
        this.timeout = timeout;
    }

    /** Closes the connection unless {@code write} completes within {@code timeout}. */
    public static void limit(ChannelHandlerContext ctx, ChannelFuture write, Duration timeout) {
        if (!write.isDone()) {
            ConnectionTimeout unread = new ConnectionTimeout(timeout);
            unread.start(ctx);
            write.addListener(done -> unread.cancel());
        }
    }

    /**
     * Starts the timer, unless it is running. On expiry, the timer closes the connection through {@code ctx}, so that
     * handlers later in the pipeline cannot delay the close.
     */
    public void start(ChannelHandlerContext ctx) {
        if (running == null) {
            ChannelFuture closed = ctx.channel().closeFuture();
            running = new Running(
                    ctx.executor().schedule((Runnable) ctx::close, timeout.toNanos(), TimeUnit.NANOSECONDS), closed);
            closed.addListener(onClose);
        }
    }

    /** Starts the timer with its full timeout, even if it is running. */
    public void restart(ChannelHandlerContext ctx) {
        cancel();
        start(ctx);
    }

    public void cancel() {
        if (running != null) {
            running.expiry().cancel(false);
            running.closed().removeListener(onClose);
            running = null;
        }
    }
}
