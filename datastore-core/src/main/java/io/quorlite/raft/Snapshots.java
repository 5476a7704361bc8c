package io.quorlite.raft;

import io.quorlite.replication.Replica;
import io.quorlite.replication.ReplicationException;
import io.quorlite.replication.ReplicationException.Kind;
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
 * Decides when to write a snapshot record, and makes the database durable for it on {@code worker}, never on the apply
 * thread.
 *
 * <p>SOFAJRaft compacts the log up to the <em>previous</em> record, so the log always keeps the entries between two
 * records. Records are therefore at least as far apart as the log tail that followers may need, unless that tail
 * exceeds {@link #INTERVAL_SEGMENTS} log segments. A {@link LogRetention} delays a record while a member needs the entries
 * that it would drop.
 */
final class Snapshots {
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
    private volatile boolean held; // written by the apply thread
    private long newestRecord; // as last seen by the apply thread, which owns this field and the next
    private long bytesSince;
    /** Set while a record or a compaction is in progress. Two records in quick succession would drop the log tail. */
    private final AtomicBoolean saving = new AtomicBoolean();

    private volatile long lastTryNanos = System.nanoTime() - RETRY_NANOS;

    Snapshots(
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
     * Starts a snapshot record if one is due. Called on the apply thread after each batch.
     *
     * @param bytes the size of the entries applied since the last call
     */
    void applied(long index, long bytes) {
        if (newestRecord != store.lastIndex()) {
            newestRecord = store.lastIndex();
            bytesSince = 0;
        }
        bytesSince += bytes;
        long entriesSince = index - newestRecord;
        boolean longEnough = entriesSince >= intervalEntries;
        // A disconnected member does not delay a record that is due by entry count (10,000). It does delay one that is
        // due only by size (256 MiB), which at full load comes within seconds, sooner than a restart.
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

    /** Requests a record, unless another one has followed {@code record} since the apply thread found it due. */
    private void saveAfter(long record) {
        if (store.lastIndex() == record) {
            node.snapshot(status -> saving.set(false));
        } else {
            saving.set(false);
        }
    }

    /** Returns whether log compaction is currently delayed because a member needs the entries. */
    boolean isHeld() {
        return held && retention.isNeeded(store.lastIndex()); // held is stale if no entries were applied since
    }

    /** Handles SOFAJRaft's request for a snapshot at the applied index {@code index}. Called on the apply thread. */
    void save(long index, Closure done) {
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
        // A leader may have applied entries that its own log is still writing. A record past the end of the log would
        // prevent a restart.
        for (long waited = 0; log.durableLastIndex() < index; waited += POLL_MILLIS) {
            if (waited > LOG_SYNC_MILLIS_MAX || failures.failed()) {
                return new Status(RaftError.EAGAIN, "the Raft log is not yet durable up to index %d", index);
            }
            sleep();
        }
        return Status.OK();
    }

    /** Compacts the log now; see {@link io.quorlite.replication.Replication#compactLog}. */
    CompletableFuture<Void> compact() {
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
            done.completeExceptionally(new ReplicationException(Kind.STOPPED, "stopping"));
        }
    }

    private void compact(CompletableFuture<Void> done) {
        long applied = node.getLastAppliedLogIndex();
        long before = store.lastIndex();
        if (applied - before < Math.max(1, tailEntries)) {
            if (tailEntries == 0 && applied == before && applied > 0) {
                compactToRecord(done);
            } else {
                done.complete(null); // the log holds only the tail that must be retained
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
     * Compacts the log up to the newest record. SOFAJRaft does that if a snapshot is requested when there are no new
     * entries.
     */
    private void compactToRecord(CompletableFuture<Void> done) {
        long record = store.lastIndex();
        snapshot(
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(COMPACTION_MILLIS_MAX),
                status -> worker.execute(() -> awaitCompaction(record + 1, done)));
    }

    /** Requests a snapshot record. If another one is in progress, retries until {@code endNanos}. */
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
