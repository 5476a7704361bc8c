package io.quorlite.internal.support;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A part of a job that runs on its own daemon thread, while the caller does another part. Thread-safe.
 *
 * @param <T> the result
 * @param <E> the checked exception of the work
 */
public final class SideTask<T extends @Nullable Object, E extends Exception> {
    /** The work of a task. */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    private final CompletableFuture<Work<T, E>> outcome = new CompletableFuture<>();

    private SideTask() {}

    public static <T extends @Nullable Object, E extends Exception> SideTask<T, E> start(
            String threadName, Work<T, E> work) {
        SideTask<T, E> task = new SideTask<>();
        DaemonThreads.start(threadName, () -> {
            try {
                T result = work.run();
                task.outcome.complete(() -> result);
            } catch (Throwable failure) {
                task.outcome.complete(() -> {
                    throw failure;
                });
            }
        });
        return task;
    }

    /** Waits until the work has succeeded or failed. Ignores interrupts. */
    public void await() {
        var unused = outcome.join();
    }

    /** Waits like {@link #await}, and returns the work's result or throws its failure. */
    public T result() throws E {
        return outcome.join().run();
    }
}
