package io.quorlite.internal.integrity.repair;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.integrity.HashVerdict;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.state.StoreSnapshots;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Replaces a member's corrupt or diverged database with the leader's snapshot.
 *
 * <p>Meanwhile the member serves no requests and applies no entries. It still appends to its Raft log and votes,
 * because the log and the vote file have their own checksums and acknowledged entries are in the log. The quorum is
 * therefore unaffected, and several members can be rebuilt at once.
 *
 * <p>The snapshot is accepted only from a trusted leader, normally one whose hash matches a majority of voters; see
 * {@link #isTrusted}. The corrupt database is kept until the snapshot has been verified. The member then applies the
 * later entries, as after a restart. Thread-safe.
 */
public final class Rebuild implements AutoCloseable {
    private static final Logger log = Loggers.getLogger(Rebuild.class);
    private static final long PAUSE_MILLIS = 1_000;

    /** The retry delay after receiving a corrupt snapshot, which gives the leader time to detect its own corruption. */
    private static final long CORRUPT_SNAPSHOT_PAUSE_MILLIS = 30_000;

    /**
     * The minimum delay between two snapshot transfers to a member that keeps diverging, as a multiple of the last
     * transfer's duration. Without the delay, a bug that causes divergence would keep the other members busy with
     * transfers forever.
     */
    private static final long BACKOFF_FACTOR = 9;

    private static final long POLL_MILLIS = 200;
    private static final long CLOSE_MILLIS_MAX = 10_000;

    /**
     * The member's services, such as watches and lease expiry, that are suspended while a corrupt database is replaced
     * and then resumed on the new one.
     */
    public interface Service {
        /**
         * Suspends the member's services because its database is corrupt or diverged. May be called on any thread; must
         * not block.
         */
        void suspend(DatastoreException reason);

        /** Reports this member's corrupt database to the other members as an alarm. Called on the rebuild thread. */
        void report();

        /**
         * Returns the member to service after a snapshot has replaced the corrupt database. No log entries are applied
         * during this call.
         */
        void resume();

        /** Called after the corrupt database was replaced and replication has restarted. */
        void announce();
    }

    private final String name;
    private final StoreState state;
    private final StoreSnapshots snapshots;
    private final AppliedIndex applied;
    private final Replication replication;
    private final BooleanSupplier canFetchSnapshot;
    private final Supplier<CompletableFuture<HashRequest.Response>> leaderVerdict;
    private final Service service;
    private final Consumer<Throwable> fatal;
    private @Nullable Thread worker; // guarded by this
    private final CompletableFuture<Void> atStart =
            new CompletableFuture<>(); // completes when the first rebuild ends; awaited at startup
    private final AtomicLong done = new AtomicLong();
    private volatile boolean closed;
    // the last logged reason for a delay; only the worker thread uses this field and backoffEndNanos
    private String obstacle = "";
    private long backoffEndNanos = System.nanoTime(); // earliest time to repair another divergence

    /**
     * Creates the component that replaces a corrupt database.
     *
     * @param canFetchSnapshot whether other members exist that can send a snapshot
     * @param leaderVerdict asks the leader whether the leader's data matches the majority's, and whether this member
     *     has diverged
     * @param fatal receives errors that must stop the member
     */
    Rebuild(
            String name,
            StoreState state,
            StoreSnapshots snapshots,
            AppliedIndex applied,
            Replication replication,
            BooleanSupplier canFetchSnapshot,
            Supplier<CompletableFuture<HashRequest.Response>> leaderVerdict,
            Service service,
            Consumer<Throwable> fatal) {
        this.name = name;
        this.state = state;
        this.snapshots = snapshots;
        this.applied = applied;
        this.replication = replication;
        this.canFetchSnapshot = canFetchSnapshot;
        this.leaderVerdict = leaderVerdict;
        this.service = service;
        this.fatal = fatal;
    }

    /** Returns the number of rebuilds completed since the member started. */
    long done() {
        return done.get();
    }

    /**
     * Replaces a database that was found corrupt at startup with the leader's snapshot. Blocks until then, so that no
     * client sees the empty database that is open in the meantime.
     *
     * @throws CorruptDatabaseException if no other member can send a snapshot
     * @throws IOException if the member was stopped meanwhile; the cause gives the reason
     */
    void await(CorruptDatabaseException corruption) throws IOException {
        if (!atStart.isDone() && !begin(corruption)) {
            throw corruption;
        }
        try {
            atStart.get();
        } catch (ExecutionException e) {
            throw new IOException(
                    "the corrupt database could not be replaced with the leader's snapshot", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the corrupt database was being replaced", corruption);
        }
    }

    /**
     * Takes the database out of service and starts a rebuild. Does not block.
     *
     * @return true if the database will be replaced; false if the member has to stop
     */
    boolean begin(CorruptDatabaseException corruption) {
        DatastoreException reason;
        Thread thread;
        synchronized (this) {
            if (worker != null) {
                return true; // already rebuilding
            }
            if (closed || !canFetchSnapshot.getAsBoolean()) {
                return false;
            }
            reason = ExceptionMapper.outOfService();
            state.takeOutOfService(reason);
            thread = DaemonThreads.create(name + "-rebuild", this::run);
            worker = thread;
        }
        log.error(
                "{} is out of service until it has installed the leader's snapshot: {}", name, corruption.getMessage());
        applied.pause(reason);
        service.suspend(reason);
        thread.start();
        return true;
    }

    private void run() {
        try {
            service.report();
            while (state.isCorrupt()) {
                if (closed) {
                    return;
                }
                pause(attempt());
            }
            replication.restart(this::resume);
            service.announce();
            log.info(
                    "{} installed the leader's snapshot and is serving again appliedIndex={} revision={}",
                    name,
                    applied.get(),
                    state.revision());
            done.incrementAndGet();
            atStart.complete(null);
        } catch (InterruptedException e) {
            log.debug("{} is closing", name);
        } catch (IOException | RuntimeException e) {
            atStart.completeExceptionally(e);
            if (!closed) {
                fatal.accept(e);
            }
        } finally {
            atStart.completeExceptionally(ExceptionMapper.stopped()); // release any remaining waiter
        }
    }

    private void resume() {
        synchronized (this) {
            worker = null; // corruption found from now on starts a new rebuild
        }
        service.resume();
    }

    private void pause(long millis) throws InterruptedException {
        for (long waited = 0; waited < millis && !closed; waited += POLL_MILLIS) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /**
     * Tries once to replace the database. Returns the delay in milliseconds before the next attempt, if one is needed.
     */
    private long attempt() throws InterruptedException {
        try {
            if (replication.status().isLeader()) {
                logObstacle("this member is the leader until another voter can take over");
                return PAUSE_MILLIS;
            }
            HashVerdict leader = await(leaderVerdict.get()).leaderVerdict();
            if (!isTrusted(leader, voters())) {
                logObstacle(
                        leader == HashVerdict.DIFFERENT
                                ? "the members' data has diverged; see the CORRUPT alarm"
                                : "the leader is still comparing its data with the other voters'; start any voter that is down");
                return PAUSE_MILLIS;
            }
            if (System.nanoTime() - backoffEndNanos < 0
                    && state.divergedMarker().isSet()) {
                logObstacle("this member diverged again soon after its last rebuild, so the next rebuild from the"
                        + " leader's snapshot is delayed; check this machine for faults");
                return PAUSE_MILLIS;
            }
            long minimumIndex = applied.get();
            long begunNanos = System.nanoTime();
            await(replication.fetchDatabase(
                    minimumIndex, copy -> snapshots.install(copy, keys -> state.replaceCorrupt(keys, minimumIndex))));
            long endedNanos = System.nanoTime();
            backoffEndNanos = endedNanos + BACKOFF_FACTOR * (endedNanos - begunNanos);
            return 0;
        } catch (ExecutionException | IOException | RuntimeException e) {
            Throwable reason = Futures.unwrap(e);
            logObstacle(String.valueOf(reason.getMessage()));
            return reason instanceof CorruptDatabaseException ? CORRUPT_SNAPSHOT_PAUSE_MILLIS : PAUSE_MILLIS;
        }
    }

    /**
     * Returns whether the leader's snapshot may replace this member's corrupt database. Normally the leader's hashes
     * must match those of a majority of voters. With at most two voters, an inconclusive comparison is accepted too:
     * this member's corrupt data cannot be compared, and the leader has the only usable replica.
     */
    static boolean isTrusted(HashVerdict leader, long voters) {
        return leader == HashVerdict.SOUND || (leader == HashVerdict.UNKNOWN && voters <= 2);
    }

    private long voters() {
        return replication.members().stream()
                .filter(member -> !member.learner())
                .count();
    }

    private void logObstacle(String reason) {
        if (!reason.equals(obstacle)) {
            obstacle = reason;
            log.warn("{} cannot install the leader's snapshot yet: {}", name, reason);
        }
    }

    private <T> T await(CompletableFuture<T> future) throws ExecutionException, InterruptedException {
        while (true) {
            try {
                return future.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (closed) {
                    throw new InterruptedException();
                }
            }
        }
    }

    /** Aborts the rebuild and fails its waiters because the member is stopping with {@code cause}. Does not block. */
    void stop(Throwable cause) {
        closed = true;
        atStart.completeExceptionally(cause);
    }

    /**
     * Stops the rebuild thread and waits a limited time for it. Does not interrupt it, which would close files in
     * mid-installation.
     */
    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            closed = true;
            running = worker;
        }
        if (running != null && running != Thread.currentThread()) {
            try {
                running.join(CLOSE_MILLIS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
