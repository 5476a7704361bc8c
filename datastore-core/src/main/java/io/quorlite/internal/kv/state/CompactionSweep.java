package io.quorlite.internal.kv.state;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Loggers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Physically deletes the rows that a compaction of the key history made obsolete. It works in slices: short database
 * transactions that run between batches of applied log entries.
 *
 * <p>While there are no writes, slices run back to back. Under write load they hold the database's write lock for a
 * thirtieth of the time, or longer if writes are rare or deletion would otherwise fall behind the writes. Thread-safe;
 * slices run on the maintenance thread, which shares the write lock with the apply thread.
 */
public final class CompactionSweep {
    /**
     * The maximum number of rows that one deletion step (a slice) processes. A step blocks the apply thread for about
     * 0.5 ms, or 2 ms if obsolete rows are interleaved with live ones.
     */
    private static final int SLICE_ROWS_MAX = 200;

    /**
     * The pause between two deletion steps (slices) while clients are writing, as a multiple of the last step's
     * duration.
     */
    private static final int PAUSE_FACTOR = 29;

    /**
     * Limits the pause between two steps that delete compacted rows: at the current write rate, clients write at most
     * this many revisions during the pause. Deletion must outpace the writes, or each compaction would leave more
     * obsolete rows than the previous one.
     */
    private static final int REVISIONS_PER_SLICE = SLICE_ROWS_MAX / 3;

    /**
     * The shorter pause between two deletion steps, as a multiple of the last step's duration. It applies if a new
     * compaction arrives before the previous one's rows are deleted, so that obsolete rows do not accumulate without
     * limit. It also applies while a caller waits for the deletion.
     */
    private static final int PAUSE_FACTOR_LAGGING = 1;

    private static final Logger log = Loggers.getLogger(CompactionSweep.class);

    private final StoreState state;
    private final ScheduledExecutorService maintenance;
    private final LongSupplier nanoClock;
    private final Consumer<Throwable> fatal;
    private final List<CompletableFuture<Void>> waiters = new ArrayList<>(); // guarded by this
    private boolean scheduled; // guarded by this
    private boolean again; // guarded by this
    private boolean lagging; // guarded by this
    private long revisionSeen; // this field and seenNanos are used only by the maintenance thread
    private long seenNanos;

    public CompactionSweep(
            StoreState state, ScheduledExecutorService maintenance, LongSupplier nanoClock, Consumer<Throwable> fatal) {
        this.state = state;
        this.maintenance = maintenance;
        this.nanoClock = nanoClock;
        this.fatal = fatal;
        this.seenNanos = nanoClock.getAsLong();
    }

    /**
     * Starts deleting obsolete rows after a compaction was applied. If an earlier deletion is still running, it speeds
     * up.
     */
    public synchronized void compacted() {
        lagging = scheduled;
        wake();
    }

    /** Schedules a deletion step that checks for remaining obsolete rows, unless a step is already scheduled. */
    public synchronized void wake() {
        again = true;
        if (!scheduled) {
            scheduled = true;
            schedule(0);
        }
    }

    /** Completes when the obsolete rows of all compactions applied before the call have been deleted. */
    public synchronized CompletableFuture<Void> swept() {
        CompletableFuture<Void> swept = new CompletableFuture<>();
        waiters.add(swept);
        wake();
        return swept;
    }

    public synchronized void stop(DatastoreException reason) {
        waiters.forEach(waiter -> waiter.completeExceptionally(reason));
        waiters.clear();
    }

    private void schedule(long delayNanos) {
        try {
            maintenance.schedule(this::slice, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("the member is closing; the compaction sweep resumes after the next start");
        }
    }

    private void slice() {
        List<CompletableFuture<Void>> completedWaiters;
        try {
            synchronized (this) {
                again = false;
            }
            Slice slice = new Slice();
            state.write(slice);
            long pauseNanos = pauseNanos(slice);
            synchronized (this) {
                if (slice.pending || again) {
                    boolean urgent = lagging || !waiters.isEmpty();
                    schedule(urgent ? Math.min(pauseNanos, slice.nanos * PAUSE_FACTOR_LAGGING) : pauseNanos);
                    return;
                }
                scheduled = false;
                lagging = false;
                completedWaiters = List.copyOf(waiters);
                waiters.clear();
            }
        } catch (DatastoreException stopped) {
            synchronized (this) {
                scheduled = false; // the code that replaces the database calls wake() again
            }
            return;
        } catch (RuntimeException | Error e) {
            fatal.accept(e);
            return;
        }
        completedWaiters.forEach(waiter -> waiter.complete(null));
    }

    private long pauseNanos(Slice slice) {
        long written = slice.revision - revisionSeen;
        long now = nanoClock.getAsLong();
        long elapsed = now - seenNanos;
        revisionSeen = slice.revision;
        seenNanos = now;
        return written == 0
                ? 0
                : Math.min(
                        Throttle.pauseNanos(slice.nanos * PAUSE_FACTOR, written),
                        elapsed / written * REVISIONS_PER_SLICE);
    }

    /**
     * One deletion step, which removes a limited number of obsolete rows. Records its duration, the current revision
     * and whether rows remain.
     */
    private final class Slice implements StoreState.Batch {
        private boolean pending;
        private long nanos;
        private long revision;

        @Override
        public void write(Store store, KvStateMachine machine) {
            long start = nanoClock.getAsLong(); // measured here to exclude the wait for the write lock
            pending = store.isCompactionPending() && !store.compactStep(SLICE_ROWS_MAX);
            nanos = nanoClock.getAsLong() - start;
            revision = store.position().revision();
        }
    }
}
