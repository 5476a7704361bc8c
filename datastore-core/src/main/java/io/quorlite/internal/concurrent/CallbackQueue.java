package io.quorlite.internal.concurrent;

import io.quorlite.internal.support.DaemonThreads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs an application's callbacks in order on one thread. If that thread blocks or falls behind, overdue callbacks get threads of their own. Thread-safe; {@link #execute} does not block.
 *
 * <p>The queue holds at most one task for each call that the application has in flight, and for each of its watch streams.
 */
final class CallbackQueue implements Executor {
    private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CHECK_MILLIS = 10;
    private static final int THREADS_PER_CHECK = 16;
    private static final int THREADS_MAX = 1_024;
    private static final long IDLE_SECONDS = 10;

    private record Waiting(Runnable task, long sinceNanos) {}

    private final String threadPrefix;
    private final ThreadPoolExecutor threads;
    private final ScheduledThreadPoolExecutor watchdog;
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    /** Identifies the one thread that takes tasks from the queue. A replaced thread ends after its current task. */
    private @Nullable Object taker;

    private boolean checking;
    private int unfinished;

    CallbackQueue(String name) {
        threadPrefix = name + "-callback-";
        threads = new ThreadPoolExecutor(
                0,
                THREADS_MAX,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                DaemonThreads.numbered(threadPrefix));
        watchdog = new ScheduledThreadPoolExecutor(1, DaemonThreads.named(name + "-callback-watchdog"));
        watchdog.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        watchdog.allowCoreThreadTimeOut(true);
    }

    /** Queues a task, which must not throw. */
    @Override
    public synchronized void execute(Runnable task) {
        unfinished++;
        waiting.add(new Waiting(task, System.nanoTime()));
        if (taker == null) {
            startTaker();
        }
        scheduleCheck();
    }

    private void startTaker() {
        Runnable first = waiting.getFirst().task();
        Object next = new Object();
        try {
            threads.execute(() -> {
                for (Runnable task = first; task != null; task = take(next)) {
                    task.run();
                    var unused = Thread.interrupted(); // one callback's interrupt must not reach the next callback
                }
            });
        } catch (RejectedExecutionException allBlocked) {
            return; // the next check retries
        }
        waiting.removeFirst();
        taker = next;
    }

    private synchronized @Nullable Runnable take(Object self) {
        unfinished--;
        notifyAll();
        if (taker == self && waiting.isEmpty()) {
            taker = null;
        }
        return taker == self ? waiting.removeFirst().task() : null;
    }

    private void scheduleCheck() {
        if (!checking && !waiting.isEmpty()) {
            checking = true;
            var unused = watchdog.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void check() {
        checking = false;
        for (int i = 0;
                i < THREADS_PER_CHECK
                        && !waiting.isEmpty()
                        && System.nanoTime() - waiting.getFirst().sinceNanos() > OVERDUE_NANOS;
                i++) {
            startTaker();
        }
        scheduleCheck();
    }

    /** Waits up to a second until the queued tasks have finished, and lets idle threads exit. Later tasks still run. */
    synchronized void finish() {
        int own = Thread.currentThread().getName().startsWith(threadPrefix) ? 1 : 0;
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        boolean interrupted = Thread.interrupted();
        try {
            while (unfinished > own && endNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            interrupted = true;
        }
        threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        watchdog.setKeepAliveTime(CHECK_MILLIS, TimeUnit.MILLISECONDS);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
