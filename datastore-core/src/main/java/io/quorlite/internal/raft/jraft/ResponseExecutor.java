package io.quorlite.internal.raft.jraft;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.quorlite.internal.support.Loggers;
import io.quorlite.sofajraft.util.concurrent.SingleThreadExecutor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The executor on which SOFAJRaft handles followers' responses. It is an event loop of the transport, so most responses
 * are handled on the thread that read them. Thread-safe.
 *
 * <p>Safety requires exactly one thread. For ReadIndex, SOFAJRaft shares one callback among the heartbeats to all
 * followers and stores each response in a field of that callback. With two threads, one follower's success could be
 * counted for another.
 */
final class ResponseExecutor implements SingleThreadExecutor {
    private static final Logger LOG = Loggers.getLogger(ResponseExecutor.class);

    private final EventExecutor loop;

    ResponseExecutor(EventExecutor loop) {
        this.loop = loop;
    }

    boolean isCurrentThread() {
        return loop.inEventLoop();
    }

    /**
     * Queues {@code task} on the event loop. Never runs it inline, even if called on that loop, because SOFAJRaft calls
     * this method with its locks held.
     */
    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the transport is closed", e);
        }
    }

    /** Does nothing, because the peer transport owns the event loop and shuts it down. */
    @Override
    public boolean shutdownGracefully() {
        return true;
    }

    @Override
    public boolean shutdownGracefully(long timeout, TimeUnit unit) {
        return true;
    }
}
