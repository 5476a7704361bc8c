package io.quorlite.internal.support;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates named daemon threads, so that an embedded member never keeps the application's JVM alive. */
public final class DaemonThreads {
    private DaemonThreads() {}

    /** Creates a thread that has not been started. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Creates and starts a thread. */
    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }

    /** Returns a factory whose threads all have the same name. */
    public static ThreadFactory named(String name) {
        return task -> create(name, task);
    }

    /** Returns a factory whose threads are named {@code prefix} followed by 1, 2, and so on. */
    public static ThreadFactory numbered(String prefix) {
        AtomicInteger count = new AtomicInteger();
        return task -> create(prefix + count.incrementAndGet(), task);
    }

    /**
     * Returns a pool that rejects a task if all of its threads are busy and {@code waitingMax} tasks are queued. Its
     * threads start on demand, and exit after {@code idle} without a task.
     */
    public static ThreadPoolExecutor boundedPool(int threads, int waitingMax, Duration idle, ThreadFactory factory) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, idle.toNanos(), TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>(waitingMax), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
