package io.quorlite.internal.sql.storage;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;

/**
 * Dropped databases whose removal is still pending. Closing a database waits for its running statements, so it happens
 * in the background: the Raft apply thread, and with it the key-value store, must not wait. Thread-safe.
 */
final class DroppedDatabases {
    private final Executor threads;
    private final Map<Long, FutureTask<Void>> removals = new ConcurrentHashMap<>();

    DroppedDatabases(Executor threads) {
        this.threads = threads;
    }

    /**
     * Schedules the removal of a database.
     *
     * @param removal closes the database and deletes its files; must not throw
     */
    void add(long id, Runnable removal) {
        FutureTask<Void> task = new FutureTask<>(removal, null) {
            @Override
            protected void done() {
                removals.remove(id, this);
            }
        };
        removals.put(id, task);
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // the executor is saturated
        }
    }

    /** Returns whether the removal of the database is pending or in progress. */
    boolean contains(long id) {
        return removals.containsKey(id);
    }

    /**
     * Waits until the database is removed, so that its file name can be reused. Runs the removal on this thread if it
     * has not started.
     */
    void await(long id) {
        FutureTask<Void> task = removals.get(id);
        if (task == null) {
            return;
        }
        task.run(); // a no-op if another thread has started it
        boolean interrupted = false;
        while (!task.isDone()) {
            try {
                task.get();
            } catch (ExecutionException e) {
                throw new IllegalStateException("cannot remove a dropped database", e.getCause());
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    void awaitAll() {
        removals.keySet().forEach(this::await);
    }
}
