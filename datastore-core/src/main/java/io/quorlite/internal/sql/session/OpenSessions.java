package io.quorlite.internal.sql.session;

import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The registry of an SQL database's open client sessions. Ends transactions and cursors that clients leave idle: they
 * would keep the database file open, and make the WAL grow without limit because SQLite cannot reset it. Thread-safe.
 */
public final class OpenSessions implements AutoCloseable {
    /** The idle timeout of a transaction or cursor. */
    static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private static final long CHECK_INTERVAL_SECONDS = 30;
    private static final long CANCEL_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private volatile SessionMemory memory = SessionMemory.OF_PROCESS;
    private final Executor threads;
    private final Consumer<Throwable> failures;
    private final Set<LocalSession> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean ending = new AtomicBoolean();
    private @Nullable ScheduledFuture<?>
            idleCheck; // the periodic idle check, set while sessions exist; guarded by this
    private boolean closed;

    /**
     * Creates an empty registry.
     *
     * @param threads the executor that ends idle transactions, since a rollback may take long
     * @param failures called with any error on that executor
     */
    public OpenSessions(Executor threads, Consumer<Throwable> failures) {
        this.threads = threads;
        this.failures = failures;
    }

    /**
     * Registers a session.
     *
     * @param timer runs the periodic idle check, which never blocks
     */
    synchronized void add(LocalSession session, ScheduledExecutorService timer) throws SqlFailure {
        if (closed) {
            throw SqlFailure.databaseClosed();
        }
        if (idleCheck == null) {
            idleCheck = timer.scheduleWithFixedDelay(
                    () -> expireIdle(IDLE_NANOS_MAX), CHECK_INTERVAL_SECONDS, CHECK_INTERVAL_SECONDS, TimeUnit.SECONDS);
        }
        open.add(session);
    }

    /**
     * Ends, in the background, the transactions and cursors that have been idle for at least {@code nanosMax}. Does not
     * block.
     */
    public void expireIdle(long nanosMax) {
        if (open.stream().noneMatch(one -> one.isIdleFor(nanosMax)) || !ending.compareAndSet(false, true)) {
            return;
        }
        try {
            threads.execute(() -> end(nanosMax));
        } catch (RejectedExecutionException e) {
            ending.set(false); // retried at the next check
        }
    }

    private void end(long nanosMax) {
        try {
            open.forEach(one -> one.abortIfIdle(nanosMax));
        } catch (RuntimeException | Error e) {
            failures.accept(e);
        } finally {
            ending.set(false);
        }
    }

    SessionMemory memory() {
        return memory;
    }

    /**
     * Replaces the heap limit that is shared by the sessions opened from now on. For tests, so that they can reach the
     * limit with little data.
     */
    public void setMemory(SessionMemory limit) {
        memory = limit;
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    synchronized void remove(LocalSession session) {
        open.remove(session);
        if (open.isEmpty() && idleCheck != null) {
            idleCheck.cancel(false);
            idleCheck = null;
        }
    }

    /** Cancels the sessions' running calls. Their later calls fail because the database is closed. */
    @Override
    public void close() {
        var unused = closeWithin(Long.MAX_VALUE);
    }

    /**
     * Closes like {@link #close}, but returns false if a call is still running after {@code nanosMax}. May be repeated.
     */
    public boolean closeWithin(long nanosMax) {
        synchronized (this) {
            closed = true;
            if (idleCheck != null) {
                idleCheck.cancel(false);
            }
        }
        List<LocalSession> running = new ArrayList<>(open);
        running.removeIf(LocalSession::tryEnd);
        long sinceNanos = System.nanoTime();
        while (!running.isEmpty() && System.nanoTime() - sinceNanos < nanosMax) {
            LockSupport.parkNanos(CANCEL_AGAIN_NANOS);
            running.removeIf(LocalSession::tryEnd);
        }
        return running.isEmpty();
    }
}
