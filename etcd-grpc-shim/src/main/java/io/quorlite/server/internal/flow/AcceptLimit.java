package io.quorlite.server.internal.flow;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorlite.internal.support.Loggers;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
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
    private final int reserved;
    private final Pool pool;

    // guarded by pool
    private int open;
    private boolean warned;
    private final Set<Channel> paused = new HashSet<>();

    /** The connections that several limits may use beyond their reserved ones. */
    public static final class Pool {
        private final List<AcceptLimit> limits = new CopyOnWriteArrayList<>();
        private final Runnable onReached;
        private int free; // guarded by this; each listening channel may take one connection too many before it pauses

        /** @param onReached called whenever a listening channel stops accepting */
        public Pool(int size, Runnable onReached) {
            this.free = size;
            this.onReached = onReached;
        }
    }

    /**
     * Creates a limit of {@code max} open connections.
     *
     * @param clients names the kind of client in the warning that is logged at the limit, such as "local clients"
     */
    public AcceptLimit(String clients, int max) {
        this(clients, max, new Pool(0, () -> {}));
    }

    /** Creates a limit of {@code reserved} open connections, plus those that are free in {@code pool}. */
    public AcceptLimit(String clients, int reserved, Pool pool) {
        this.clients = clients;
        this.reserved = reserved;
        this.pool = pool;
        pool.limits.add(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        Channel accepted = (Channel) message;
        synchronized (pool) {
            if (++open > reserved) {
                pool.free--;
            }
            if (isFull()) {
                pause(ctx.channel());
            }
        }
        var unused = accepted.closeFuture().addListener(closed -> ended());
        ctx.fireChannelRead(message);
    }

    private boolean isFull() {
        return open >= reserved && pool.free <= 0;
    }

    private void pause(Channel listening) {
        if (!warned) {
            warned = true;
            LOG.warn(
                    "connection limit reached: {} {} are connected; new connections wait until others close",
                    open,
                    clients);
        }
        pool.onReached.run();
        listening.config().setAutoRead(false);
        paused.add(listening);
    }

    private void ended() {
        synchronized (pool) {
            if (open-- > reserved) {
                pool.free++;
            }
            pool.limits.forEach(AcceptLimit::resume);
        }
    }

    private void resume() {
        if (!isFull() && !paused.isEmpty()) {
            List<Channel> listening = List.copyOf(paused);
            paused.clear();
            listening.forEach(channel -> channel.config().setAutoRead(true));
        }
    }

    public int open() {
        synchronized (pool) {
            return open;
        }
    }
}
