package io.quorlite.agent.sql.shell;

import io.quorlite.internal.support.SideTask;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Runs one task at a time on a second thread, so that the shell can prepare the next part of a large job meanwhile. Not
 * thread-safe.
 */
final class Background implements AutoCloseable {
    /** A part of the job. */
    interface Task {
        void run() throws SQLException;
    }

    private @Nullable SideTask<Task, SQLException> running;

    /** Waits like {@link #await}, and then starts {@code task}. */
    void start(Task task) throws SQLException {
        await();
        running = SideTask.start("shell-background", () -> {
            task.run();
            return task;
        });
    }

    /** Waits for the running task, and throws its failure once. */
    void await() throws SQLException {
        SideTask<Task, SQLException> task = running;
        running = null;
        if (task != null) {
            var unused = task.result();
        }
    }

    @Override
    public void close() throws SQLException {
        await();
    }
}
