package io.quorlite.internal.raft.jraft;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.sofajraft.storage.LogManager;
import io.quorlite.sofajraft.util.ThreadPoolsFactory;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A replacement for SOFAJRaft's thread pool that runs one kind of task directly on the network event loop: notifying a
 * leader's replicators of new log entries. For each follower and each append, SOFAJRaft would wake a pool thread, which
 * would then wake the event loop. This class saves the first of those wake-ups. All other tasks still go to SOFAJRaft's
 * pool. Thread-safe.
 *
 * <p>Several members in one process can share this pool, so the event loop is chosen by the calling thread. A
 * transport's event loop uses itself. A thread that SOFAJRaft created while starting a member uses the event loop of
 * that member's transport. Any other thread that appends entries specifies the event loop for the duration of its
 * append ({@link DirectAppends}), so that replication never runs on a client's event loop.
 */
final class ReplicatorWakeUps extends ThreadPoolExecutor {
    /**
     * The class name prefix of the tasks that SOFAJRaft's log manager submits. These tasks tell replicators that new
     * entries are available or that the log manager has stopped.
     */
    static final String OF_LOG_MANAGER = LogManager.class.getPackageName() + ".impl.LogManagerImpl";

    private static final InheritableThreadLocal<@Nullable EventExecutor> MEMBERS_LOOP = new InheritableThreadLocal<>();
    private static final ThreadLocal<@Nullable EventExecutor> APPENDERS_LOOP = new ThreadLocal<>();
    private static final Set<String> GROUPS = ConcurrentHashMap.newKeySet();

    /** Gives access to SOFAJRaft's default pool. */
    private static final class EnginePool extends ThreadPoolsFactory {
        static final ThreadPoolExecutor POOL = getExecutor("");
    }

    private ReplicatorWakeUps() {
        // this pool only delegates, and never starts a thread of its own
        super(0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
    }

    /**
     * Runs {@code init} to start a member of {@code group}, and associates the threads that it creates with the
     * transport's event loop.
     */
    static boolean during(String group, PeerTransport transport, BooleanSupplier init) {
        if (GROUPS.add(group)) {
            ThreadPoolsFactory.registerThreadPool(group, new ReplicatorWakeUps());
        }
        MEMBERS_LOOP.set(transport.eventLoop());
        try {
            return init.getAsBoolean();
        } finally {
            MEMBERS_LOOP.remove();
        }
    }

    /**
     * Makes {@code loop} run the tasks that notify replicators of the entries that the calling thread appends, until
     * {@link #endAppend}.
     */
    static void beginAppend(@Nullable EventExecutor loop) {
        APPENDERS_LOOP.set(loop);
    }

    static void endAppend() {
        APPENDERS_LOOP.set(null); // cheaper than remove(), since the thread will append again
    }

    @Override
    public Future<?> submit(Runnable task) {
        EventExecutor loop = task.getClass().getName().startsWith(OF_LOG_MANAGER) ? loop() : null;
        if (loop == null) {
            return EnginePool.POOL.submit(task);
        }
        try {
            loop.execute(task);
            return CompletableFuture.completedFuture(null); // SOFAJRaft never waits for this future
        } catch (RejectedExecutionException e) {
            return EnginePool.POOL.submit(task); // the transport can close before SOFAJRaft submits its last tasks
        }
    }

    @Override
    public void execute(Runnable task) {
        EnginePool.POOL.execute(task);
    }

    private static @Nullable EventExecutor loop() {
        EventExecutor named = APPENDERS_LOOP.get();
        if (named != null) {
            return named;
        }
        EventExecutor current = ThreadExecutorMap.currentExecutor();
        return current != null ? current : MEMBERS_LOOP.get();
    }
}
