package io.quorlite.internal.concurrent;

import io.quorlite.internal.support.DaemonThreads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs an application's callbacks in order on one thread. If a callback blocks, a new thread takes over the queue; a
 * backlog alone never adds a thread. Thread-safe; {@link #execute} does not block.
 *
 * <p>The queue holds at most one task for each call that the application has in flight, and for each of its watch
 * streams.
 */
final class CallbackQueue implements Executor {
    /** The time that a task waits for blocked callbacks before it may overtake them. */
    private static final long OVERDUE_MILLIS = 100;

    /**
     * The time after which a callback that computes counts as blocked, because it may be spinning until a later
     * callback has run.
     */
    private static final long SPIN_MILLIS = 5_000;

    /**
     * The consecutive checks that must find a callback blocked before it is overtaken. One check may hit a log write or
     * a class load.
     */
    private static final int BLOCKED_CHECKS_MIN = 3;

    /**
     * The consecutive checks that must each find another callback waiting before such short waits count as blocking.
     */
    private static final int WAITING_TASKS_MIN = 5;

    private static final long CHECK_MILLIS = 10;
    private static final long OVERDUE_CHECK_MILLIS = 1;
    private static final int THREADS_MAX = 1_024;
    private static final long IDLE_SECONDS = 10;
    private static final List<String> COMPUTING_PACKAGES = List.of("java.lang.", "java.util.", "jdk.internal.");

    /** A queued task, with the value that {@link #blockedMillis} had when the task was queued. */
    private record Waiting(Runnable task, long sinceMillis) {}

    /** A thread that takes tasks from the queue. */
    private static final class Taker {
        volatile @Nullable Thread thread; // null until the thread has started
        long taskMillis = -1; // how long the checks have seen the current task; -1 before the first check
        long blockedChecks; // the consecutive checks that found the current task blocked
    }

    private final String threadPrefix;
    private final Predicate<Thread> blocked;
    private final ThreadPoolExecutor threads;
    private final ScheduledThreadPoolExecutor watchdog;
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    /** The one thread that takes tasks from the queue. A replaced thread ends after its current task. */
    private @Nullable Taker taker;

    /**
     * A clock that runs only while the taker is blocked. The checks advance it, so a pause of the JVM does not count.
     */
    private long blockedMillis;

    private long waitingTasks; // the tasks that the checks found waiting since a check last found one running
    private boolean checking;
    private int unfinished;

    CallbackQueue(String name) {
        this(name, CallbackQueue::isBlocked);
    }

    CallbackQueue(String name, Predicate<Thread> blocked) {
        this.blocked = blocked;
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
        waiting.add(new Waiting(task, blockedMillis));
        if (taker == null) {
            startTaker();
        }
        scheduleCheck();
    }

    private void startTaker() {
        Runnable first = waiting.getFirst().task();
        Taker next = new Taker();
        try {
            threads.execute(() -> {
                next.thread = Thread.currentThread();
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

    private synchronized @Nullable Runnable take(Taker self) {
        self.taskMillis = -1;
        self.blockedChecks = 0;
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
            long millis = isOverdue() ? OVERDUE_CHECK_MILLIS : CHECK_MILLIS;
            var unused = watchdog.schedule(() -> check(millis), millis, TimeUnit.MILLISECONDS);
        }
    }

    private boolean isOverdue() {
        return blockedMillis - waiting.getFirst().sinceMillis() >= OVERDUE_MILLIS;
    }

    private synchronized void check(long elapsedMillis) {
        checking = false;
        if (waiting.isEmpty()) {
            waitingTasks = 0;
            return;
        }
        if (taker == null) {
            startTaker();
        } else {
            boolean newTask = taker.taskMillis < 0;
            long seenMillis = newTask ? 0 : elapsedMillis;
            taker.taskMillis = Math.max(0, taker.taskMillis) + seenMillis;
            Thread thread = taker.thread;
            boolean stalled = taker.taskMillis >= SPIN_MILLIS || (thread != null && blocked.test(thread));
            taker.blockedChecks = stalled ? taker.blockedChecks + 1 : 0;
            // Brief I/O may be a log write, and a wait for a monitor may be caused by this check, so neither counts.
            Thread.State state = thread == null ? Thread.State.BLOCKED : thread.getState();
            boolean conclusive = state != Thread.State.BLOCKED;
            if (conclusive) {
                waitingTasks = state != Thread.State.RUNNABLE ? waitingTasks + (newTask ? 1 : 0) : 0;
            }
            if (stalled) {
                boolean allWait = conclusive && waitingTasks >= WAITING_TASKS_MIN;
                blockedMillis += allWait ? elapsedMillis : seenMillis;
                if (isOverdue() && (allWait || taker.blockedChecks >= BLOCKED_CHECKS_MIN)) {
                    startTaker();
                }
            }
        }
        scheduleCheck();
    }

    /**
     * Returns whether a thread waits. A thread that waits for I/O is runnable, but in a native method outside the JDK's
     * packages for computation.
     */
    private static boolean isBlocked(Thread thread) {
        if (thread.getState() != Thread.State.RUNNABLE) {
            return true;
        }
        StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0
                && stack[0].isNativeMethod()
                && COMPUTING_PACKAGES.stream().noneMatch(stack[0].getClassName()::startsWith);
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
