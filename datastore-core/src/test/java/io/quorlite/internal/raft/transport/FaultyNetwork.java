package io.quorlite.internal.raft.transport;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Injects message loss, delay and duplication into the links between members of one process. Each direction is a
 * separate link. Thread-safe.
 */
public final class FaultyNetwork implements AutoCloseable {
    private record Link(long from, long to) {}

    /** The fault applied to a message. */
    enum Fate {
        PASSES,
        IS_LATE,
        IS_LOST,
        COMES_TWICE
    }

    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "faulty-network");
        thread.setDaemon(true);
        return thread;
    });
    private final Random random;
    private final Set<Link> cut = new HashSet<>();
    private final Map<Long, PeerTransport> transports = new ConcurrentHashMap<>();
    private double faultRate;
    private int lostKind = -1;
    private volatile int unansweredKind = -1;

    public FaultyNetwork(long seed) {
        random = new Random(seed);
    }

    /** Makes the given fraction of all messages lost, delayed or duplicated. */
    public synchronized void setFaultRate(double share) {
        faultRate = share;
    }

    /** Drops all messages from {@code from} to {@code to}. The opposite direction is unaffected. */
    public synchronized void cut(long from, long to) {
        cut.add(new Link(from, to));
    }

    /** Drops the next request of {@code kind} from any sender. */
    public synchronized void loseNext(int kind) {
        lostKind = kind;
    }

    /** Returns whether the request selected by {@link #loseNext} has been dropped. */
    public synchronized boolean hasLost() {
        return lostKind == -1;
    }

    /** Drops the responses to requests of {@code kind} that are sent from now on, until {@link #heal}. */
    public void loseResponses(int kind) {
        unansweredKind = kind;
    }

    boolean losesResponses(int kind) {
        return kind == unansweredKind;
    }

    void register(PeerTransport transport) {
        transports.put(transport.config().memberId(), transport);
    }

    /** Closes a member's port and connections, as the death of its process would. The member must be restarted. */
    public void kill(long memberId) {
        Objects.requireNonNull(transports.get(memberId)).close();
    }

    public synchronized void heal() {
        cut.clear();
        faultRate = 0;
        unansweredKind = -1;
    }

    synchronized Fate fateOfRequest(long from, long to, int kind) {
        if (kind == lostKind) {
            lostKind = -1;
            return Fate.IS_LOST;
        }
        return fate(from, to);
    }

    synchronized Fate fate(long from, long to) {
        if (cut.contains(new Link(from, to))) {
            return Fate.IS_LOST;
        }
        if (random.nextDouble() >= faultRate) {
            return Fate.PASSES;
        }
        return Fate.values()[1 + random.nextInt(3)];
    }

    synchronized long lateNanos() {
        return TimeUnit.MICROSECONDS.toNanos(random.nextInt(4) == 0 ? random.nextInt(900_000) : random.nextInt(30_000));
    }

    void after(long nanos, Runnable task) {
        try {
            var unused = clock.schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // The simulation has ended.
        }
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }
}
