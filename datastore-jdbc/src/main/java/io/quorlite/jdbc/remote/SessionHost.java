package io.quorlite.jdbc.remote;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The server for remote clients' sessions. Calls run on its own threads, which are started on demand and exit when
 * idle. Thread-safe.
 */
public final class SessionHost implements AutoCloseable {
    private static final long THREAD_IDLE_SECONDS = 10;
    private static final long CLOSE_SECONDS_MAX = 1;

    /**
     * One thread each for a call, its cancellation and closing cursors, so that none of them can wait for a thread that
     * another one holds.
     */
    private static final int THREADS_PER_SESSION = 3;

    /**
     * Spare threads for those that have responded but are not back in the pool yet, so that a quick next call is not
     * rejected.
     */
    private static final int THREADS_RETURNING = 64;

    /** The lookup of databases for new sessions. */
    public interface Databases {
        /**
         * Returns the database with this name. May block.
         *
         * @param create whether to create the database if it does not exist
         */
        SessionSource find(String name, boolean create) throws SessionException;
    }

    private final Databases databases;
    private final HostLimits limits;
    private final LongSupplier nanoClock;
    private final ThreadPoolExecutor threads;
    private final Set<HostedClient> clients = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sessions = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    public SessionHost(Databases databases, HostLimits limits) {
        this(databases, limits, System::nanoTime);
    }

    SessionHost(Databases databases, HostLimits limits, LongSupplier nanoClock) {
        this.databases = databases;
        this.limits = limits;
        this.nanoClock = nanoClock;

        this.threads = new ThreadPoolExecutor(
                0,
                THREADS_PER_SESSION * limits.sessionsMax() + THREADS_RETURNING,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                LargeStack.threads("sql-session"));
    }

    /** Registers a new client, whose sessions are closed together. */
    public HostedClient connect() {
        HostedClient client = new HostedClient(this);
        clients.add(client);
        return client;
    }

    void remove(HostedClient client) {
        clients.remove(client);
    }

    /** Returns the number of open sessions. */
    public int sessions() {
        return sessions.get();
    }

    /** Closes sessions that have exceeded the idle timeout. Should be called periodically. */
    public void closeIdleSessions() {
        clients.forEach(
                client -> client.closeIdle(nanoClock.getAsLong() - limits.idle().toNanos()));
    }

    Databases databases() {
        return databases;
    }

    ThreadPoolExecutor threads() {
        return threads;
    }

    long nanos() {
        return nanoClock.getAsLong();
    }

    void opening() throws SessionException {
        if (sessions.incrementAndGet() > limits.sessionsMax()) {
            sessions.decrementAndGet();
            throw new SessionException(
                    Condition.UNREACHABLE,
                    "this member has reached its limit of " + limits.sessionsMax()
                            + " open SQL sessions; close unused connections, or connect to another member");
        }
    }

    void closed() {
        sessions.decrementAndGet();
    }

    void hold(long more) {
        bytes.addAndGet(more);
    }

    boolean isFull() {
        return bytes.get() >= limits.bytesMax();
    }

    /** Closes all sessions. Blocks for at most one second. */
    @Override
    public void close() {
        clients.forEach(HostedClient::close);
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
