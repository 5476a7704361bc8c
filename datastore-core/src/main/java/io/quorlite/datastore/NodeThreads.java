package io.quorlite.datastore;

import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.watch.WatchLimits;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads of a member beside those of the log: named, few, bounded. What may take long has threads of its own, so
 * that it keeps nothing waiting that does not.
 */
final class NodeThreads implements AutoCloseable {
    /** Reads that wait for a thread; beyond them a read is refused. The short and the long ones are counted apart. */
    static final int WAITING_READS_MAX = 10_000;

    /** Hashes that wait for the one under way; beyond them a hash is refused. */
    static final int WAITING_HASHES_MAX = 16;

    /** Former data that waits for the work on other; what is refused is worked on after the next start. */
    private static final int WAITING_FORMER_MAX = 16;

    /** So many SQL databases work at the same time: each statement of one may take half a minute. */
    private static final int SQL_THREADS_MAX = 64;

    /** Above two for each SQL database that there may be. */
    private static final int WAITING_SQL_MAX = 10_000;

    private static final long CLOSE_SECONDS_MAX = 10;
    private static final long IDLE_SECONDS_MAX = 60;

    private final ExecutorService reads;
    private final ExecutorService lists;
    private final ExecutorService hashes;
    private final ExecutorService formerData;
    private final ExecutorService sql;
    private final ExecutorService watches;
    private final ScheduledExecutorService timer;
    private final ScheduledExecutorService maintenance;

    NodeThreads(
            ExecutorService reads,
            ExecutorService lists,
            ExecutorService hashes,
            ExecutorService formerData,
            ExecutorService sql,
            ExecutorService watches,
            ScheduledExecutorService timer,
            ScheduledExecutorService maintenance) {
        this.reads = reads;
        this.lists = lists;
        this.hashes = hashes;
        this.formerData = formerData;
        this.sql = sql;
        this.watches = watches;
        this.timer = timer;
        this.maintenance = maintenance;
    }

    static NodeThreads start(String node, int readThreads) {
        return new NodeThreads(
                bounded(node + "-read", readThreads, WAITING_READS_MAX),
                seldom(bounded(node + "-list", readThreads, WAITING_READS_MAX)),
                seldom(bounded(node + "-hash", 1, WAITING_HASHES_MAX)),
                seldom(bounded(node + "-former-data", 1, WAITING_FORMER_MAX)),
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
     * How many connections to the database are read from at the same time at most: by the threads of reads,
     * lists and watches, and by the one that applies, which looks up versions before. With one for each
     * nobody waits for another's. A hash opens its own.
     */
    static int connections(int readThreads) {
        return 2 * readThreads + WatchLimits.DEFAULT.catchUpRoundsMax() + 1;
    }

    /** Short reads, bounded in number: refuses with {@link java.util.concurrent.RejectedExecutionException}. */
    ExecutorService reads() {
        return reads;
    }

    /** Reads of many keys, bounded as the short ones are. */
    ExecutorService lists() {
        return lists;
    }

    /** Hashes of the whole history, one at a time; bounded, too. */
    ExecutorService hashes() {
        return hashes;
    }

    /** Work on data whose place a backup took: minutes beside writes, and a start goes on with it. */
    ExecutorService formerData() {
        return formerData;
    }

    /** What the log and the disk want of SQL databases. */
    ExecutorService sql() {
        return sql;
    }

    /** Watchers that catch up; the hub bounds what it hands over, so that nothing is ever refused. */
    ExecutorService watches() {
        return watches;
    }

    /** Deadlines; nothing here blocks. */
    ScheduledExecutorService timer() {
        return timer;
    }

    /** What may wait for the disk and for nobody else. */
    ScheduledExecutorService maintenance() {
        return maintenance;
    }

    /** Lets running tasks end, for a while; forgets those that wait. */
    @Override
    public void close() {
        timer.shutdown(); // an interrupt would close a file that a task writes
        formerData.shutdownNow();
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
        awaitEnd(formerData);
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

    /** Lets threads go that had nothing to do for long. */
    private static ThreadPoolExecutor seldom(ThreadPoolExecutor executor) {
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    private static ScheduledExecutorService scheduler(String name) {
        ScheduledThreadPoolExecutor scheduler =
                (ScheduledThreadPoolExecutor) Executors.newScheduledThreadPool(1, named(name));
        scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        scheduler.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        scheduler.setRemoveOnCancelPolicy(true); // each SQL statement may have a deadline, which few live to see
        return scheduler;
    }

    private static ThreadFactory named(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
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
