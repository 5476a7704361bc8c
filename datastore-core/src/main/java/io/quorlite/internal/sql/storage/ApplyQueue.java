package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.SqlFailure;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue that applies one database's log entries in log order. It borrows a thread while it has work, so a slow
 * statement delays neither the key-value store nor other databases. Thread-safe; the Raft apply thread calls
 * {@link #add}.
 */
final class ApplyQueue implements AutoCloseable {
    /**
     * The maximum size of the queued tasks, in bytes. Beyond it, {@link #add} blocks the Raft apply thread. A task does
     * not hold its log entry, so the queue has capacity for the tasks of 65,536 entries.
     */
    private static final long WAITING_BYTES_MAX = 8L << 20;

    private record Task(long index, long bytes, Runnable run) {}

    private final Executor threads;
    private final DispatchedIndex dispatched;
    private final Consumer<Throwable> fatal;

    private final Object lock = new Object();
    private final ArrayDeque<Task> tasks = new ArrayDeque<>(); // the head is the running task
    private long waitingBytes;
    private boolean running;
    private boolean shuttingDown;
    private @Nullable Thread thread; // the thread that runs the tasks
    private volatile boolean closed; // written under the lock
    private long closedAt; // the last log index dispatched to this queue when it stopped

    /**
     * Creates an empty queue.
     *
     * @param dispatched the log index up to which the Raft apply thread has added all tasks for this database
     * @param fatal called with the exception if a task throws; no further task runs
     */
    ApplyQueue(Executor threads, DispatchedIndex dispatched, Consumer<Throwable> fatal) {
        this.threads = threads;
        this.dispatched = dispatched;
        this.fatal = fatal;
    }

    /**
     * Appends a task. Blocks while the queue is full.
     *
     * @param index the index of the log entry that the task belongs to
     * @param bytes the approximate heap size of the task while it is queued
     */
    void add(long index, long bytes, Runnable task) {
        boolean interrupted = false;
        synchronized (lock) {
            while (!closed && !tasks.isEmpty() && waitingBytes + bytes > WAITING_BYTES_MAX) {
                if (shuttingDown) {
                    stop();
                    break;
                }
                try {
                    lock.wait();
                } catch (InterruptedException e) {
                    interrupted = true; // a committed entry must not be skipped
                }
            }
            if (!closed) { // if closed, the entry is replayed later or is no longer needed
                tasks.add(new Task(index, bytes, task));
                waitingBytes += bytes;
                if (!running) {
                    running = true;
                    threads.execute(this::run);
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Appends a task that belongs to no log entry. It runs after all log entries that the Raft apply thread has queued
     * so far.
     */
    void addAfterDispatched(Runnable task) {
        add(dispatched.get() + 1, 0, task);
    }

    /**
     * Waits up to {@code nanosMax} nanoseconds until this database has applied all log entries up to {@code index}. The
     * Raft apply thread must have reached that index already, or be about to.
     *
     * @throws SqlFailure if the queue is closed, the timeout expires or the thread is interrupted
     */
    void await(long index, long nanosMax) throws SqlFailure {
        long endNanos = System.nanoTime() + nanosMax;
        try {
            dispatched.await(index, () -> closed, endNanos);
            synchronized (lock) {
                while (appliedIndex() < index) {
                    long left = endNanos - System.nanoTime();
                    if (closed) {
                        throw new SqlFailure(
                                SqlFailure.Kind.UNAVAILABLE, "the database is currently unavailable on this member");
                    }
                    if (left <= 0) {
                        throw SqlFailure.conflict(
                                "timed out waiting for this member to apply earlier writes; retry the transaction");
                    }
                    TimeUnit.NANOSECONDS.timedWait(lock, left);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        }
    }

    /**
     * Waits until this database has applied all log entries up to {@code index}, or until the {@link System#nanoTime}
     * deadline {@code endNanos}. Returns false on a timeout. Returns true if the entries are applied, and also if
     * further waiting is pointless because the queue is closed or the thread was interrupted.
     */
    boolean awaitDone(long index, long endNanos) {
        try {
            await(index, endNanos - System.nanoTime());
            return true;
        } catch (SqlFailure e) {
            return e.kind() != SqlFailure.Kind.CONFLICT;
        }
    }

    /** Returns the log index up to which all entries are applied. */
    long appliedIndex() {
        synchronized (lock) {
            Task first = tasks.peek();
            return first != null ? first.index - 1 : closed ? closedAt : dispatched.get();
        }
    }

    boolean isIdle() {
        synchronized (lock) {
            return !running;
        }
    }

    private void run() {
        synchronized (lock) {
            thread = Thread.currentThread();
        }
        try {
            for (Task task = next(); task != null; task = next()) {
                task.run.run();
                synchronized (lock) {
                    if (!closed) { // if closed, this task may have failed, so it does not count as done
                        tasks.remove();
                        waitingBytes -= task.bytes;
                        lock.notifyAll();
                    }
                }
            }
        } catch (RuntimeException | Error e) {
            stop();
            end();
            fatal.accept(e);
        }
    }

    private @Nullable Task next() {
        synchronized (lock) {
            Task next = closed ? null : tasks.peek();
            if (next == null) {
                end();
            }
            return next;
        }
    }

    private void end() {
        synchronized (lock) {
            running = false;
            thread = null;
            lock.notifyAll();
        }
    }

    /**
     * Stops blocking {@link #add} because the member is shutting down. If the queue overflows, it stops, and the
     * remaining entries are replayed after the restart.
     */
    void beginShutdown() {
        synchronized (lock) {
            shuttingDown = true;
            lock.notifyAll();
        }
    }

    /** Stops the queue without waiting. No task starts after the running one. */
    void stop() {
        synchronized (lock) {
            if (!closed) {
                closedAt = dispatched.get();
                closed = true;
            }
            lock.notifyAll();
        }
        dispatched.wake();
    }

    /**
     * Stops the queue and waits for the running task. The queued tasks are dropped; their entries are replayed from the
     * log.
     */
    @Override
    public void close() {
        stop();
        boolean interrupted = false;
        synchronized (lock) {
            while (thread != null && thread != Thread.currentThread()) {
                try {
                    lock.wait();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
