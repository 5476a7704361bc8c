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
 * Keeps the sessions of clients elsewhere. Their calls run on threads of its own, which are there only while calls run. Thread-safe.
 */
public final class SessionHost implements AutoCloseable {
    private static final long THREAD_IDLE_SECONDS = 10;
    private static final long CLOSE_SECONDS_MAX = 1;

    /** A call, who cancels it, and who ends results: nobody waits for the thread of one who waits for him. */
    private static final int THREADS_A_SESSION = 3;

    /** Those that have answered and are not idle yet: the next call may be quicker, and must not be refused for that. */
    private static final int THREADS_RETURNING = 64;

    /** Where sessions come from. */
    public interface Databases {
        /**
         * A database by its name. May block.
         *
         * @param create whether one that is not there is made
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
                THREADS_A_SESSION * limits.sessionsMax() + THREADS_RETURNING,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                LargeStack.threads("sql-session"));
    }

    /** Somebody whose sessions end together. */
    public HostedClient connect() {
        HostedClient client = new HostedClient(this);
        clients.add(client);
        return client;
    }

    void gone(HostedClient client) {
        clients.remove(client);
    }

    /** Sessions that are open. */
    public int sessions() {
        return sessions.get();
    }

    /** Ends sessions that are idle. To be called every now and then. */
    public void look() {
        clients.forEach(
                client -> client.look(nanoClock.getAsLong() - limits.idle().toNanos()));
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
                    "clients have " + limits.sessionsMax()
                            + " sessions open here, which is as many as there can be; close some, or ask another member");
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

    /** Ends all sessions. Blocks for a second at most. */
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
