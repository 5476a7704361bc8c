package io.quorlite.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A thread pool that starts a new thread only if none is idle, and queues tasks only at the thread limit. By contrast,
 * a JDK pool with a queue starts a thread per task until it has all its core threads and then rotates through them,
 * even if tasks arrive one at a time. Thread-safe.
 */
final class GrowingPool extends ThreadPoolExecutor {
    /**
     * @param waitingMax the approximate limit on queued tasks; further tasks are rejected
     * @param idle the time after which an idle thread exits. The last thread stays, so that a queued task always runs
     */
    GrowingPool(int threadsMax, int waitingMax, Duration idle, ThreadFactory threads) {
        super(
                1,
                threadsMax,
                idle.toNanos(),
                TimeUnit.NANOSECONDS,
                new HandoffQueue(),
                threads,
                (task, pool) -> enqueue(task, pool, waitingMax));
    }

    private static void enqueue(Runnable task, ThreadPoolExecutor pool, int waitingMax) {
        if (pool.getQueue().size() >= waitingMax) {
            throw new RejectedExecutionException(
                    "the thread pool's queue is full: " + waitingMax + " tasks are waiting");
        }
        if (!pool.isShutdown()) {
            pool.getQueue().add(task);
            if (!pool.isShutdown()
                    || !pool.remove(task)) { // after a concurrent shutdown, no thread may be left to run the task
                return;
            }
        }
        throw new RejectedExecutionException("the thread pool is shut down");
    }

    /**
     * A queue whose {@code offer} succeeds only if an idle thread takes the task immediately, so the pool otherwise
     * starts a thread.
     */
    private static final class HandoffQueue extends LinkedTransferQueue<Runnable> {
        private static final long serialVersionUID = 1;

        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }
    }
}
