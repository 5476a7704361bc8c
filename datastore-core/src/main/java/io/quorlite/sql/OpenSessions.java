package io.quorlite.sql;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a database. Clients forget transactions and results: those keep the WAL from starting over, so that it would grow for
 * ever, and the database from being closed. Thread-safe.
 */
final class OpenSessions implements AutoCloseable {
    /** So long a transaction or a result may wait for its client. */
    static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    private static final long LOOK_SECONDS = 30;

    private volatile SessionMemory memory = SessionMemory.OF_PROCESS;
    private final Executor threads;
    private final Consumer<Throwable> failures;
    private final Set<ClientSession> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean ending = new AtomicBoolean();
    private @Nullable ScheduledFuture<?> looking; // while there are any; guarded by this
    private boolean closed;

    /**
     * @param threads end what idles: a rollback may take long
     * @param failures hears of an error there
     */
    OpenSessions(Executor threads, Consumer<Throwable> failures) {
        this.threads = threads;
        this.failures = failures;
    }

    /** @param timer says when to look; nothing that it is given here blocks */
    synchronized void add(ClientSession session, ScheduledExecutorService timer) throws SqlFailure {
        if (closed) {
            throw SqlFailure.closedHere();
        }
        if (looking == null) {
            looking = timer.scheduleWithFixedDelay(
                    () -> look(IDLE_NANOS_MAX), LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
        }
        open.add(session);
    }

    /** Has the transactions and results ended that their clients have left alone for so long. Does not block. */
    void look(long nanosMax) {
        if (open.stream().noneMatch(one -> one.isForgotten(nanosMax)) || !ending.compareAndSet(false, true)) {
            return;
        }
        try {
            threads.execute(() -> end(nanosMax));
        } catch (RejectedExecutionException e) {
            ending.set(false); // until the next look
        }
    }

    private void end(long nanosMax) {
        try {
            open.forEach(one -> one.endIfForgotten(nanosMax));
        } catch (RuntimeException | Error e) {
            failures.accept(e);
        } finally {
            ending.set(false);
        }
    }

    SessionMemory memory() {
        return memory;
    }

    /** Replaces the limit for sessions that open later, so that a test can reach it with little data. */
    void setMemory(SessionMemory limit) {
        memory = limit;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    synchronized void remove(ClientSession session) {
        open.remove(session);
        if (open.isEmpty() && looking != null) {
            looking.cancel(false);
            looking = null;
        }
    }

    /** Ends what they do; from now on each says that the database is gone. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (looking != null) {
                looking.cancel(false);
            }
        }
        open.forEach(ClientSession::end);
    }
}
