package io.quorlite.internal.raft.snapshot;

import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.state.FatalFailures;
import io.quorlite.internal.raft.state.ObservedLogStorage;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.sofajraft.Closure;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.error.RaftError;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Decides when to take a Raft snapshot, which allows log compaction. Taking one means syncing the database, on
 * {@code worker} and never on the apply thread, and then writing the snapshot's metadata (the snapshot record).
 *
 * <p>SOFAJRaft compacts the log up to the <em>previous</em> snapshot, so the log always keeps the entries between two
 * snapshots. To keep enough entries for lagging followers, snapshots are at least {@code logTailEntries} entries apart,
 * unless {@link #INTERVAL_SEGMENTS} log segments' worth of data is applied sooner. A {@link LogRetention} delays a
 * snapshot while a follower needs the entries that the resulting compaction would drop.
 */
public final class Snapshots {
    private static final int INTERVAL_SEGMENTS = 4;
    private static final long LOG_SYNC_MILLIS_MAX = 10_000;
    private static final long COMPACTION_MILLIS_MAX = 10_000;
    private static final int POLL_MILLIS = 5;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Node node;
    private final Replica replica;
    private final ObservedLogStorage log;
    private final SnapshotStore store;
    private final FatalFailures failures;
    private final ScheduledExecutorService worker;
    private final long tailEntries;
    private final long intervalEntries;
    private final long intervalBytes;
    private final LogRetention retention;
    private volatile boolean held; // whether compaction is delayed for a lagging follower; written by the apply thread
    private long newestRecord; // the newest snapshot's index; this field and the next belong to the apply thread
    private long bytesSince;
    /**
     * Set while a Raft snapshot or a log compaction is in progress, so that no second one starts. Each snapshot
     * compacts the log up to the previous one, so two in quick succession would drop the recent entries that are kept
     * for lagging followers.
     */
    private final AtomicBoolean saving = new AtomicBoolean();

    private volatile long lastTryNanos = System.nanoTime() - RETRY_NANOS;

    private volatile long appliedBytes; // the size of all entries applied in this process; written by the apply thread
    // The values of appliedBytes at the last two snapshots of shrink(). The log has only the entries after the older
    // one.
    private volatile long shrunkOlderBytes = Long.MIN_VALUE / 2;
    private volatile long shrunkNewerBytes = Long.MIN_VALUE / 2;

    public Snapshots(
            Node node,
            Replica replica,
            ObservedLogStorage log,
            SnapshotStore store,
            FatalFailures failures,
            ScheduledExecutorService worker,
            LogRetention retention,
            RaftConfig config) {
        this.node = node;
        this.replica = replica;
        this.log = log;
        this.store = store;
        this.failures = failures;
        this.worker = worker;
        this.retention = retention;
        this.tailEntries = config.logTailEntries();
        this.intervalEntries = Math.max(config.snapshotEntries(), config.logTailEntries());
        this.intervalBytes = INTERVAL_SEGMENTS * config.logSegmentBytes();
    }

    /**
     * Starts a Raft snapshot if enough entries or bytes have been applied since the last one. Called on the apply
     * thread after each batch.
     *
     * @param bytes the size of the entries applied since the last call
     */
    public void applied(long index, long bytes) {
        if (newestRecord != store.lastIndex()) {
            newestRecord = store.lastIndex();
            bytesSince = 0;
        }
        bytesSince += bytes;
        appliedBytes = appliedBytes + bytes;
        long entriesSince = index - newestRecord;
        boolean longEnough = entriesSince >= intervalEntries;
        // A disconnected follower does not delay a snapshot that is due by entry count (10,000). It does delay one that
        // is due only by size (256 MiB), because at full load that size is reached within seconds, before the follower
        // could restart.
        if (!longEnough && bytesSince < intervalBytes) {
            held = false;
        } else if (System.nanoTime() - lastTryNanos >= RETRY_NANOS) {
            held = retention.shouldRetain(newestRecord, entriesSince, bytesSince, !longEnough);
            if (!held && saving.compareAndSet(false, true)) {
                lastTryNanos = System.nanoTime();
                long record = newestRecord;
                worker.execute(() -> saveAfter(record));
            }
        }
    }

    /**
     * Asks SOFAJRaft to take a snapshot, but only if the newest snapshot is still the one at the log index
     * {@code record}.
     */
    private void saveAfter(long record) {
        if (store.lastIndex() == record) {
            node.snapshot(status -> saving.set(false));
        } else {
            saving.set(false);
        }
    }

    /**
     * Takes a snapshot ahead of time, unless the log holds less than half a segment. Each snapshot drops the entries
     * before the previous one, so two calls empty the log. See
     * {@link io.quorlite.datastore.internal.replication.Replication#shrinkLog}.
     */
    public void shrink() {
        long bytes = appliedBytes;
        if (bytes - shrunkOlderBytes < intervalBytes / INTERVAL_SEGMENTS / 2 || !saving.compareAndSet(false, true)) {
            return;
        }
        try {
            worker.execute(() -> {
                if (retention.isNeededByAny(store.lastIndex())) {
                    saving.set(false);
                    return;
                }
                node.snapshot(status -> {
                    if (status.isOk()) {
                        shrunkOlderBytes = shrunkNewerBytes;
                        shrunkNewerBytes = bytes;
                    }
                    saving.set(false);
                });
            });
        } catch (RejectedExecutionException e) {
            saving.set(false); // the member is stopping
        }
    }

    /** Returns whether log compaction is currently delayed because a member needs the entries. */
    public boolean isHeld() {
        // recheck, because the held flag is updated only when entries are applied, and so can be stale
        return held && retention.isNeeded(store.lastIndex());
    }

    /** Handles SOFAJRaft's request for a snapshot at the applied index {@code index}. Called on the apply thread. */
    public void save(long index, Closure done) {
        worker.execute(() -> {
            try {
                done.run(makeDurable(index));
            } catch (IOException | RuntimeException e) {
                failures.fatal(e);
                done.run(new Status(RaftError.EIO, "cannot sync the database to disk: %s", e));
            }
        });
    }

    private Status makeDurable(long index) throws IOException {
        if (replica.appliedIndex() < index) {
            // The replica passes a configuration entry only with the next entry, which the leader soon appends.
            return new Status(RaftError.EBUSY, "the database has not reached index %d yet", index);
        }
        replica.awaitDone(index); // wait for this index only: the applied index keeps moving under load
        long durable = replica.persist();
        log.durablyApplied(durable);
        if (durable < index) {
            return new Status(
                    RaftError.EAGAIN,
                    "the database is durable only up to index %d, but the snapshot needs index %d",
                    durable,
                    index);
        }
        // A leader may have applied entries that its own log is still writing. A snapshot index past the end of the log
        // would prevent a restart.
        for (long waited = 0; log.durableLastIndex() < index; waited += POLL_MILLIS) {
            if (waited > LOG_SYNC_MILLIS_MAX || failures.failed()) {
                return new Status(RaftError.EAGAIN, "the Raft log is not yet durable up to index %d", index);
            }
            sleep();
        }
        return Status.OK();
    }

    /** Compacts the log now; see {@link io.quorlite.datastore.internal.replication.Replication#compactLog}. */
    public CompletableFuture<Void> compact() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(COMPACTION_MILLIS_MAX);
        worker.execute(() -> compactWhenIdle(endNanos, done));
        return done;
    }

    private void compactWhenIdle(long endNanos, CompletableFuture<Void> done) {
        try {
            if (saving.compareAndSet(false, true)) {
                var unused = done.whenComplete((result, failure) -> saving.set(false));
                compact(done);
            } else if (System.nanoTime() - endNanos < 0) {
                var unused = worker.schedule(() -> compactWhenIdle(endNanos, done), POLL_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                done.completeExceptionally(
                        failure(new Status(RaftError.EBUSY, "another snapshot is still in progress")));
            }
        } catch (IllegalStateException | RejectedExecutionException e) {
            done.completeExceptionally(new ReplicationException(Kind.STOPPED, "the Raft node is stopping"));
        }
    }

    private void compact(CompletableFuture<Void> done) {
        long applied = node.getLastAppliedLogIndex();
        long before = store.lastIndex();
        if (applied - before < Math.max(1, tailEntries)) {
            if (tailEntries == 0 && applied == before && applied > 0) {
                compactToRecord(done);
            } else {
                done.complete(null); // the log holds only the recent entries that are kept for lagging followers
            }
            return;
        }
        snapshot(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(COMPACTION_MILLIS_MAX), status -> {
            if (!status.isOk()) {
                done.completeExceptionally(failure(status));
            } else if (tailEntries == 0) {
                compactToRecord(done);
            } else {
                worker.execute(() -> awaitCompaction(before + 1, done));
            }
        });
    }

    /**
     * Compacts the log up to the newest Raft snapshot. SOFAJRaft normally compacts only up to the previous snapshot,
     * but goes up to the newest one if a snapshot is requested while there are no new entries. This method makes such a
     * request.
     */
    private void compactToRecord(CompletableFuture<Void> done) {
        long record = store.lastIndex();
        snapshot(
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(COMPACTION_MILLIS_MAX),
                status -> worker.execute(() -> awaitCompaction(record + 1, done)));
    }

    /**
     * Asks SOFAJRaft to take a snapshot and passes the result to {@code then}. If another snapshot is in progress,
     * retries until {@code endNanos}.
     */
    private void snapshot(long endNanos, Consumer<Status> then) {
        node.snapshot(status -> {
            if (status.getRaftError() == RaftError.EBUSY && System.nanoTime() - endNanos < 0) {
                var unused = worker.schedule(() -> snapshot(endNanos, then), POLL_MILLIS, TimeUnit.MILLISECONDS);
            } else {
                then.accept(status);
            }
        });
    }

    private void awaitCompaction(long firstIndex, CompletableFuture<Void> done) {
        for (long waited = 0; log.getFirstLogIndex() < firstIndex; waited += POLL_MILLIS) {
            if (waited > COMPACTION_MILLIS_MAX || failures.failed()) {
                done.completeExceptionally(new ReplicationException(
                        Kind.TIMEOUT, "timed out or failed while compacting the Raft log up to index " + firstIndex));
                return;
            }
            sleep();
        }
        done.complete(null);
    }

    private static ReplicationException failure(Status status) {
        Kind kind = status.getRaftError() == RaftError.EBUSY ? Kind.OVERLOADED : Kind.STOPPED;
        return new ReplicationException(
                kind, "cannot take a snapshot to compact the Raft log: " + status.getErrorMsg());
    }

    private static void sleep() {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
