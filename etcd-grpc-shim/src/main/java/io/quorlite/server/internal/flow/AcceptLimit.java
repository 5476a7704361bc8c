package io.quorlite.server.internal.flow;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorlite.internal.support.Loggers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * A Netty handler that limits the number of open connections. At the limit the server stops accepting, so new
 * connections wait in the kernel's backlog until others close. One instance is shared by the listening channels that it
 * limits, and must be first in their pipelines. Thread-safe.
 */
@ChannelHandler.Sharable
public final class AcceptLimit extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = Loggers.getLogger(AcceptLimit.class);

    private final String clients;
    private final int max;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicBoolean warned = new AtomicBoolean();
    private final Set<Channel> paused = ConcurrentHashMap.newKeySet();

    /**
     * Creates a limit of {@code max} open connections.
     *
     * @param clients names the kind of client in the warning that is logged at the limit, such as "local clients"
     */
    public AcceptLimit(String clients, int max) {
        this.clients = clients;
        this.max = max;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        Channel accepted = (Channel) message;
        if (open.incrementAndGet() >= max) {
            pause(ctx.channel());
        }
        var unused = accepted.closeFuture().addListener(closed -> ended());
        ctx.fireChannelRead(message);
    }

    private void pause(Channel listening) {
        if (warned.compareAndSet(false, true)) {
            LOG.warn(
                    "connection limit reached: {} {} are connected; new connections wait until others close",
                    max,
                    clients);
        }
        listening.config().setAutoRead(false);
        paused.add(listening);
        if (open.get() < max) {
            resume(); // a connection closed just before the pause was recorded, and so did not resume accepting
        }
    }

    private void ended() {
        if (open.decrementAndGet() < max && !paused.isEmpty()) {
            resume();
        }
    }

    private void resume() {
        for (Channel listening : paused) {
            if (paused.remove(listening)) {
                listening.config().setAutoRead(true);
            }
        }
    }

    public int open() {
        return open.get();
    }
}
