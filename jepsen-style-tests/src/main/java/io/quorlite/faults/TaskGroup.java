package io.quorlite.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A group of threads that each repeat a task until the group is stopped. Not thread-safe. */
public final class TaskGroup {
    /** A repeated task. */
    public interface Work {
        void once() throws InterruptedException;
    }

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();
    private volatile @Nullable Throwable failure;

    /** Starts a thread that repeats {@code work}, with a pause after each iteration. */
    public void start(String name, long pauseMillis, Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        do {
                            work.once();
                        } while (!stopped.await(pauseMillis, TimeUnit.MILLISECONDS));
                    } catch (InterruptedException | RuntimeException | Error e) {
                        failure = e;
                    }
                },
                name);
        thread.start();
        threads.add(thread);
    }

    /**
     * Stops all threads after their current iteration, and waits for them.
     *
     * @throws IllegalStateException if a task failed
     */
    public void stop() throws InterruptedException {
        stopped.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        if (failure != null) {
            throw new IllegalStateException("the harness failed", failure);
        }
    }
}
