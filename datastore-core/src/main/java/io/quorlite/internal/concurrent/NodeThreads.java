package io.quorlite.internal.concurrent;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.watch.WatchLimits;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A member's bounded thread pools, apart from the Raft library's threads. Slow work has its own pools, so that it does
 * not delay fast work.
 */
public final class NodeThreads implements AutoCloseable {
    /**
     * The limit on queued reads, above which reads are rejected. Applies separately to the pool for short reads and to
     * the pool for reads of many keys.
     */
    public static final int WAITING_READS_MAX = 10_000;

    /** The limit on queued requests to hash the key history, above which they are rejected. */
    public static final int WAITING_HASHES_MAX = 16;

    /**
     * The limit on queued tasks that save the data replaced by an online restore as a backup file. A rejected task runs
     * after the member's next start.
     */
    private static final int WAITING_CONVERSIONS_MAX = 16;

    /**
     * The maximum number of threads for SQL databases' background work, such as applying log entries. It is high
     * because one statement may occupy a thread for 30 seconds.
     */
    private static final int SQL_THREADS_MAX = 64;

    /**
     * The limit on queued background tasks of SQL databases. It allows more than two tasks per database, even with the
     * maximum number of databases.
     */
    private static final int WAITING_SQL_MAX = 10_000;

    private static final long CLOSE_SECONDS_MAX = 10;
    private static final long IDLE_SECONDS_MAX = 60;

    private final ExecutorService reads;
    private final ExecutorService lists;
    private final ExecutorService hashes;
    private final ExecutorService preRestoreData;
    private final ExecutorService sql;
    private final ExecutorService watches;
    private final ScheduledExecutorService timer;
    private final ScheduledExecutorService maintenance;

    public NodeThreads(
            ExecutorService reads,
            ExecutorService lists,
            ExecutorService hashes,
            ExecutorService preRestoreData,
            ExecutorService sql,
            ExecutorService watches,
            ScheduledExecutorService timer,
            ScheduledExecutorService maintenance) {
        this.reads = reads;
        this.lists = lists;
        this.hashes = hashes;
        this.preRestoreData = preRestoreData;
        this.sql = sql;
        this.watches = watches;
        this.timer = timer;
        this.maintenance = maintenance;
    }

    public static NodeThreads start(String node, int readThreads) {
        return new NodeThreads(
                bounded(node + "-read", readThreads, WAITING_READS_MAX),
                withIdleTimeout(bounded(node + "-list", readThreads, WAITING_READS_MAX)),
                withIdleTimeout(bounded(node + "-hash", 1, WAITING_HASHES_MAX)),
                withIdleTimeout(bounded(node + "-former-data", 1, WAITING_CONVERSIONS_MAX)),
                new GrowingPool(
                        SQL_THREADS_MAX,
                        WAITING_SQL_MAX,
                        Duration.ofSeconds(IDLE_SECONDS_MAX),
                        LargeStack.threads(node + "-sql")),
                Executors.newFixedThreadPool(WatchLimits.DEFAULT.catchUpRoundsMax(), named(node + "-watch")),
                scheduler(node + "-timer"),
                scheduler(node + "-maintenance"));
    }

    /**
     * Returns the number of SQLite read connections needed so that no thread waits for one: one for each thread of the
     * pools for short reads, long reads and watch catch-up, and one for the apply thread, which looks up previous
     * values of keys. Hashing the history opens its own connection.
     */
    public static int connections(int readThreads) {
        return 2 * readThreads + WatchLimits.DEFAULT.catchUpRoundsMax() + 1;
    }

    /**
     * Returns the pool for short reads. It throws {@link java.util.concurrent.RejectedExecutionException} if its queue
     * is full.
     */
    public ExecutorService reads() {
        return reads;
    }

    /** Returns the pool for reads of many keys. Its queue is bounded. */
    public ExecutorService lists() {
        return lists;
    }

    /** Returns the single-threaded pool for hashing the whole key history. Its queue is bounded. */
    public ExecutorService hashes() {
        return hashes;
    }

    /**
     * Returns the pool that saves the data replaced by an online restore as a backup file. That can take minutes, and
     * resumes after a restart.
     */
    public ExecutorService preRestoreData() {
        return preRestoreData;
    }

    /** Returns the pool for SQL databases' background work: applying log entries and disk maintenance. */
    public ExecutorService sql() {
        return sql;
    }

    /**
     * Returns the pool on which lagging watches read past events from the database. It never rejects a task; the
     * {@code WatchHub}, which dispatches watch events, limits how many tasks it submits.
     */
    public ExecutorService watches() {
        return watches;
    }

    /** Returns the timer for deadlines and periodic tasks. Its tasks must not block. */
    public ScheduledExecutorService timer() {
        return timer;
    }

    /** Returns the executor for tasks that may block on disk I/O, but on nothing else. */
    public ScheduledExecutorService maintenance() {
        return maintenance;
    }

    /** Shuts the pools down and waits a limited time for running tasks. Delayed tasks are discarded. */
    @Override
    public void close() {
        timer.shutdown(); // not shutdownNow: an interrupt would close a file that a task is writing
        preRestoreData.shutdownNow();
        maintenance.shutdown();
        sql.shutdown();
        watches.shutdown();
        reads.shutdown();
        lists.shutdown();
        hashes.shutdown();
        awaitEnd(maintenance);
        awaitEnd(sql);
        awaitEnd(watches);
        awaitEnd(reads);
        awaitEnd(lists);
        awaitEnd(hashes);
        awaitEnd(preRestoreData);
    }

    private static ThreadPoolExecutor bounded(String name, int threads, int waitingMax) {
        return new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS_MAX,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(waitingMax),
                named(name));
    }

    /** Lets all of the pool's threads exit after they have been idle for a while. */
    private static ThreadPoolExecutor withIdleTimeout(ThreadPoolExecutor executor) {
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    private static ScheduledExecutorService scheduler(String name) {
        ScheduledThreadPoolExecutor scheduler =
                (ScheduledThreadPoolExecutor) Executors.newScheduledThreadPool(1, named(name));
        scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        scheduler.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        scheduler.setRemoveOnCancelPolicy(true); // each SQL statement may schedule a timeout; most are cancelled
        return scheduler;
    }

    private static ThreadFactory named(String name) {
        return DaemonThreads.numbered(name + "-");
    }

    private static void awaitEnd(ExecutorService executor) {
        try {
            if (!executor.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                executor.shutdownNow();
            }
        } catch (InterruptedException e) {
            executor.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
