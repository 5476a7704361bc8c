package io.quorlite.common.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Threads whose stack is large enough for SQLite, which recurses in native code: a stack overflow there crashes the
 * process. Internal to Quorlite; applications do not need this class. Thread-safe.
 */
public final class LargeStack {
    /**
     * The stack size of each thread. A large size only reserves address space: a stack page uses memory only after it
     * is first touched, and then until the thread exits.
     */
    private static final long STACK_BYTES = 64L << 20;

    private static final long IDLE_SECONDS = 10;

    /**
     * The pool of large-stack threads. It needs no size limit: each caller blocks until its task is done, so there are
     * never more busy threads than callers.
     */
    private static final Executor POOL = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads("sql-stack"));

    private LargeStack() {}

    /** A task to run on a large-stack thread, which returns a result. */
    @FunctionalInterface
    public interface Task<T, E extends Exception> {
        T run() throws E;
    }

    /** A task to run on a large-stack thread, which returns no result. */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    /** Returns a factory of daemon threads with a large stack, named {@code name-1}, {@code name-2} and so on. */
    public static ThreadFactory threads(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> new Worker(task, name + "-" + count.incrementAndGet());
    }

    /** Returns whether the current thread has a large stack. */
    public static boolean isCurrent() {
        return Thread.currentThread() instanceof Worker;
    }

    /**
     * Runs {@code action} on a large-stack thread and waits for it to finish. See {@link #call} for the rules on locks
     * and interrupts.
     */
    public static <E extends Exception> void run(Action<E> action) throws E {
        var unused = call(() -> {
            action.run();
            return true;
        });
    }

    /**
     * Runs {@code task} on a large stack and waits for its result. The task may run on another thread, so it must not
     * need a lock that the caller holds. An interrupt of the caller is forwarded to the task, and the caller's
     * interrupt flag stays set.
     */
    public static <T, E extends Exception> T call(Task<T, E> task) throws E {
        if (isCurrent()) {
            return task.run();
        }
        Handoff<T, E> handoff = new Handoff<>(task);
        POOL.execute(handoff);
        return handoff.await();
    }

    private static final class Worker extends Thread {
        Worker(Runnable task, String name) {
            super(null, task, name, STACK_BYTES);
            setDaemon(true);
        }
    }

    private static final class Handoff<T, E extends Exception> implements Runnable {
        private final Task<T, E> task;
        private final Semaphore done = new Semaphore(0);
        private @Nullable T result;
        private @Nullable Throwable failure;
        private @Nullable Thread worker; // guarded by this, as is the next field
        private boolean interrupted;

        Handoff(Task<T, E> task) {
            this.task = task;
        }

        @Override
        public void run() {
            setWorker(Thread.currentThread());
            try {
                result = task.run();
            } catch (Exception | Error e) {
                failure = e;
            } finally {
                setWorker(null);
                done.release();
            }
        }

        private synchronized void setWorker(@Nullable Thread thread) {
            worker = thread;
            if (interrupted) {
                interrupt();
            }
        }

        private synchronized void interrupt() {
            interrupted = true;
            if (worker != null) {
                worker.interrupt();
            }
        }

        @SuppressWarnings({"unchecked", "NullAway"}) // the task returned a T, or threw an E or an unchecked exception
        T await() throws E {
            try {
                done.acquire();
            } catch (InterruptedException e) {
                interrupt();
                done.acquireUninterruptibly();
                Thread.currentThread().interrupt();
            }
            if (failure instanceof Error error) {
                throw error;
            }
            if (failure != null) {
                throw (E) failure;
            }
            return result;
        }
    }
}
