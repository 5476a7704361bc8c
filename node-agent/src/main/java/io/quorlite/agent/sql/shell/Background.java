package io.quorlite.agent.sql.shell;

import io.quorlite.internal.support.DaemonThreads;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs one task at a time on a second thread, so that the shell can prepare the next part of a large job meanwhile. Not
 * thread-safe.
 */
final class Background implements AutoCloseable {
    /** A part of the job. */
    interface Task {
        void run() throws SQLException;
    }

    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    /** Waits like {@link #await}, and then starts {@code task}. */
    void start(Task task) throws SQLException {
        await();
        running = CompletableFuture.runAsync(
                () -> {
                    try {
                        task.run();
                    } catch (SQLException e) {
                        throw new CompletionException(e);
                    }
                },
                job -> DaemonThreads.start("shell-background", job));
    }

    /** Waits for the running task, and throws its failure once. */
    void await() throws SQLException {
        try {
            running.join();
        } catch (CompletionException e) {
            running = CompletableFuture.completedFuture(null);
            if (e.getCause() instanceof SQLException failure) {
                throw failure;
            } else if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    @Override
    public void close() throws SQLException {
        await();
    }
}
