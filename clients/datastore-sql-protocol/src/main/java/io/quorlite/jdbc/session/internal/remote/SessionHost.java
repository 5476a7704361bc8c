package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The server that runs the SQL sessions of remote clients. Calls run on the server's own threads, which are started on
 * demand and exit when idle, or on the thread of the client's connection, if that connection offers one. Thread-safe.
 */
public final class SessionHost implements AutoCloseable {
    private static final long THREAD_IDLE_SECONDS = 10;
    private static final long CLOSE_SECONDS_MAX = 1;

    /**
     * The threads that one session can occupy at once: one runs a call, one cancels the call, and one closes cursors.
     * The pool allows for all three, so that none of these tasks waits for another's thread.
     */
    private static final int THREADS_PER_SESSION = 3;

    /**
     * The number of extra threads that the pool allows, to cover threads that have sent a response but are not idle
     * yet. Without this margin, a client that calls again immediately could find the pool exhausted and be rejected.
     */
    private static final int THREADS_RETURNING = 64;

    /** Finds an SQL database by name when a remote client opens a session. */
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
    private final Supplier<PollTimer> timers;
    private final ThreadPoolExecutor threads;
    private final Set<HostedClient> clients = ConcurrentHashMap.newKeySet();
    private final Set<Thread> borrowed =
            new HashSet<>(); // connection threads now running an SQL call; guarded by itself
    private final AtomicInteger sessions = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile PollGate pollGate = PollGate.OPEN;

    public SessionHost(Databases databases, HostLimits limits) {
        this(databases, limits, System::nanoTime);
    }

    SessionHost(Databases databases, HostLimits limits, LongSupplier nanoClock) {
        this(databases, limits, nanoClock, PollTimer::new);
    }

    SessionHost(Databases databases, HostLimits limits, LongSupplier nanoClock, Supplier<PollTimer> timers) {
        this.databases = databases;
        this.limits = limits;
        this.nanoClock = nanoClock;
        this.timers = timers;

        this.threads = new ThreadPoolExecutor(
                0,
                THREADS_PER_SESSION * limits.sessionsMax() + THREADS_RETURNING,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                LargeStack.threads("sql-session"));
    }

    /**
     * Registers a new remote client, and returns the object that handles its messages. Closing that object closes all
     * the client's sessions.
     */
    public HostedClient connect() {
        return connect(databases);
    }

    /** Registers a client that has its own view of the databases, for example one that enforces its permissions. */
    public HostedClient connect(Databases visible) {
        return connect(visible, call -> false);
    }

    /**
     * Registers a client whose connection has a {@linkplain LargeStack large-stack} thread that can run calls.
     *
     * @param ownThread offers a call to the connection's thread, and returns whether that thread will run the call
     *     later; must not block
     */
    public HostedClient connect(Databases visible, Predicate<Runnable> ownThread) {
        HostedClient client = new HostedClient(this, visible, call -> {
            if (threads.isShutdown() || !ownThread.test(() -> runBorrowed(call))) {
                threads.execute(call);
            }
        });
        clients.add(client);
        return client;
    }

    private void runBorrowed(Runnable call) {
        synchronized (borrowed) {
            borrowed.add(Thread.currentThread());
        }
        try {
            call.run();
        } finally {
            synchronized (borrowed) {
                borrowed.remove(Thread.currentThread());
                borrowed.notifyAll();
            }
            Thread.interrupted(); // clear the flag: any interrupt was meant for the call, not for the connection
        }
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

    /** Closes the sessions that are running a call. Their clients receive a conflict if the call can be cancelled. */
    public void closeRunningSessions() {
        clients.forEach(HostedClient::closeRunning);
    }

    public void setPollGate(PollGate gate) {
        pollGate = gate;
    }

    PollGate pollGate() {
        return pollGate;
    }

    public HostLimits limits() {
        return limits;
    }

    public Databases databases() {
        return databases;
    }

    /** Returns the threads that run calls. A session may occupy three of them at once. */
    public Executor threads() {
        return threads;
    }

    PollTimer newTimer() {
        return timers.get();
    }

    long nanos() {
        return nanoClock.getAsLong();
    }

    /** Counts a new session against the limit, until {@link #releaseSession}. */
    public void reserveSession() throws SessionException {
        if (sessions.incrementAndGet() > limits.sessionsMax()) {
            sessions.decrementAndGet();
            throw new SessionException(
                    Condition.UNREACHABLE,
                    "this member has reached its limit of " + limits.sessionsMax()
                            + " open SQL sessions; close unused connections, or connect to another member");
        }
    }

    public void releaseSession() {
        sessions.decrementAndGet();
    }

    /** Counts memory against the limit. A negative value releases memory. */
    public void addHeldBytes(long more) {
        bytes.addAndGet(more);
    }

    long heldBytes() {
        return bytes.get();
    }

    /** Returns whether the memory limit for requests and responses is reached. */
    public boolean isFull() {
        return bytes.get() >= limits.bytesMax();
    }

    /** Closes all sessions. Blocks for at most one second. */
    @Override
    public void close() {
        clients.forEach(HostedClient::close);
        threads.shutdown();
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS_MAX);
        try {
            threads.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
            synchronized (borrowed) {
                while (!borrowed.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(borrowed, deadlineNanos - System.nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
        synchronized (borrowed) {
            borrowed.forEach(Thread::interrupt);
        }
    }
}
