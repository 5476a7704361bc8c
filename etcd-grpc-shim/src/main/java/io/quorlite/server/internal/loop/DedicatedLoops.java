package io.quorlite.server.internal.loop;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelException;
import io.grpc.netty.shaded.io.netty.channel.DefaultSelectStrategyFactory;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.support.Loggers;
import io.quorlite.server.internal.metrics.Descriptors;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A server's dedicated event loops, their limit, and the timer that does a loop's I/O while the loop's thread is in a
 * slow call. Thread-safe.
 */
public final class DedicatedLoops implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(DedicatedLoops.class);

    /** The limit of loops, and so of threads that idle connections can occupy. */
    static final int LOOPS_MAX = 128;

    /** The file descriptors that one loop uses: an epoll instance, an eventfd and a timerfd. */
    private static final int DESCRIPTORS_PER_LOOP = 3;

    /**
     * The descriptors that neither client connections nor loops may use. Covers the reserve in {@code ClientLimits}.
     */
    private static final int DESCRIPTORS_RESERVED = 256;

    /**
     * The interval at which a shared event loop does a connection's I/O while the connection's own thread is in a slow
     * call. A cancellation waits for at most two intervals.
     */
    private static final long CHECK_MILLIS = 10;

    /**
     * The time after its first call at which a loop's thread is replaced. A deeply nested statement can touch many
     * megabytes of the stack, which only the thread's exit releases.
     */
    private static final long THREAD_MILLIS = 10_000;

    private static final int EVENTS_MAX = 4;

    /**
     * False if an application's gRPC has Netty 4.1. {@link DedicatedLoop} cannot be loaded then, and all connections
     * use the shared loops.
     */
    private static final boolean SUPPORTED = Channel.class.getResource("IoEventLoop.class") != null;

    private final int loopsMax;
    private final ScheduledExecutorService shared;
    private final long threadMillis;
    private final ThreadFactory threads = LargeStack.threads("sql-connection");
    private final Set<DedicatedLoop> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean watching = new AtomicBoolean();
    private boolean closed; // guarded by this

    /**
     * Creates an empty set of dedicated event loops.
     *
     * @param shared the shared event loops, which run the timer
     */
    public DedicatedLoops(int loopsMax, ScheduledExecutorService shared) {
        this(loopsMax, shared, THREAD_MILLIS);
    }

    DedicatedLoops(int loopsMax, ScheduledExecutorService shared, long threadMillis) {
        this.loopsMax = loopsMax;
        this.shared = shared;
        this.threadMillis = threadMillis;
    }

    /**
     * Returns the maximum number of dedicated event loops. The loops may use only the file descriptors that remain
     * after {@code connectionsMax} connections and a reserve.
     */
    public static int limit(Descriptors descriptors, int connectionsMax) {
        long spare = descriptors.max() - descriptors.open() - connectionsMax - DESCRIPTORS_RESERVED;
        return (int) Math.max(0, Math.min(LOOPS_MAX, spare / DESCRIPTORS_PER_LOOP));
    }

    /**
     * Moves a connection to a loop of its own, unless the limit is reached. Must be called on the connection's event
     * loop, before any handler has stored that loop.
     *
     * @param then runs on the connection's final loop; does not run if the connection closes first
     */
    public void adopt(Channel channel, Runnable then) {
        DedicatedLoop loop = start();
        if (loop == null) {
            then.run();
            return;
        }
        var unused = channel.deregister().addListener(deregistered -> {
            var unusedRegistration = loop.register(channel).addListener(registered -> {
                var unusedClose = channel.closeFuture().addListener(closing -> loop.shutdownGracefully());
                if (registered.isSuccess()) {
                    then.run();
                } else {
                    channel.unsafe().close(channel.voidPromise());
                    var unusedShutdown = loop.shutdownGracefully();
                }
            });
        });
    }

    private synchronized @Nullable DedicatedLoop start() {
        if (!SUPPORTED || closed || open.size() >= loopsMax) {
            return null;
        }
        IoHandlerFactory io = Epoll.isAvailable()
                ? EpollIoHandler.newFactory(EVENTS_MAX, DefaultSelectStrategyFactory.INSTANCE)
                : NioIoHandler.newFactory();
        DedicatedLoop loop;
        try {
            loop = new DedicatedLoop(this, io, shared, threads, threadMillis);
        } catch (ChannelException | IllegalStateException e) {
            LOG.debug("cannot open a dedicated event loop; the connection uses a shared one", e);
            return null;
        }
        open.add(loop);
        if (!loop.startThread()) {
            release(loop);
            return null;
        }
        return loop;
    }

    /** Closes a loop that has no thread, so that it no longer counts against the limit of loops. */
    void release(DedicatedLoop loop) {
        open.remove(loop);
        loop.abort();
    }

    /**
     * Offers a blocking call to a connection's event loop; see {@link DedicatedLoop#offer}. A shared loop accepts none.
     */
    public static boolean offer(Executor loop, Runnable call) {
        return SUPPORTED && loop instanceof DedicatedLoop own && own.offer(call);
    }

    /** Returns the number of loops that have a thread. */
    public int size() {
        return open.size();
    }

    /**
     * Starts the timer that does a connection's I/O during a slow call, unless that timer is running. The timer keeps
     * running while calls keep arriving, so that each call need not restart it.
     */
    void watch() {
        if (!watching.get() && watching.compareAndSet(false, true)) {
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        try {
            var unused = shared.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // The server has stopped, and has closed the connections.
        }
    }

    private void check() {
        boolean active = false;
        try {
            for (DedicatedLoop loop : open) {
                active |= loop.checkProgress();
            }
        } finally {
            if (active) {
                scheduleCheck();
            } else {
                watching.set(false);
                if (open.stream()
                        .anyMatch(DedicatedLoop::isInCall)) { // a call may have begun just before watching was cleared
                    watch();
                }
            }
        }
    }

    /** Closes all loops and their connections. Does not wait for running calls. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        if (SUPPORTED) {
            open.forEach(DedicatedLoop::abort);
        }
    }
}
