package io.quorlite.datastore;

import io.quorlite.history.Store;
import io.quorlite.statemachine.KvStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the rows that compaction made obsolete, in small slices between apply batches.
 *
 * <p>While there are no writes, slices run back to back. Under write load the sweep uses a thirtieth of the writer's
 * time, or more if it would otherwise fall behind the writes. Thread-safe; slices run on the maintenance thread, which
 * shares the write lock with the apply thread.
 */
final class CompactionSweep {
    /**
     * The maximum rows per slice. A slice blocks the apply thread for about 0.5 ms, or 2 ms if obsolete rows are
     * interleaved with live ones.
     */
    private static final int SLICE_ROWS_MAX = 200;

    /** The pause after a slice under write load, as a multiple of the slice's duration. */
    private static final int PAUSE_SHARE = 29;

    /**
     * The maximum number of revisions written between two slices. At full load the sweep must outpace the writes, or
     * each compaction would leave more to sweep than the previous one.
     */
    private static final int REVISIONS_PER_SLICE = SLICE_ROWS_MAX / 3;

    /**
     * Replaces {@link #PAUSE_SHARE} if another compaction arrives before the sweep has finished, so that obsolete rows
     * do not accumulate without limit.
     */
    private static final int PAUSE_SHARE_BEHIND = 1;

    private static final Logger log = LoggerFactory.getLogger(CompactionSweep.class);

    private final StoreState state;
    private final ScheduledExecutorService maintenance;
    private final Consumer<Throwable> fatal;
    private final List<CompletableFuture<Void>> waiters = new ArrayList<>(); // guarded by this
    private boolean scheduled; // guarded by this
    private boolean again; // guarded by this
    private boolean behind; // guarded by this
    private long revisionSeen; // this and seenNanos are used only by the maintenance thread
    private long seenNanos = System.nanoTime();

    CompactionSweep(StoreState state, ScheduledExecutorService maintenance, Consumer<Throwable> fatal) {
        this.state = state;
        this.maintenance = maintenance;
        this.fatal = fatal;
    }

    /** Schedules a sweep after a compaction was applied. */
    synchronized void compacted() {
        behind = scheduled;
        wake();
    }

    /** Schedules a slice, unless one is scheduled already, to check for remaining work. */
    synchronized void wake() {
        again = true;
        if (!scheduled) {
            scheduled = true;
            schedule(0);
        }
    }

    /** Completes when all compactions applied before the call have been fully swept. */
    synchronized CompletableFuture<Void> swept() {
        CompletableFuture<Void> swept = new CompletableFuture<>();
        waiters.add(swept);
        wake();
        return swept;
    }

    synchronized void stop(DatastoreException reason) {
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
        List<CompletableFuture<Void>> told;
        try {
            synchronized (this) {
                again = false;
            }
            Slice slice = new Slice();
            state.write(slice);
            long pauseNanos = pauseNanos(slice);
            synchronized (this) {
                if (slice.pending || again) {
                    schedule(behind ? Math.min(pauseNanos, slice.nanos * PAUSE_SHARE_BEHIND) : pauseNanos);
                    return;
                }
                scheduled = false;
                behind = false;
                told = List.copyOf(waiters);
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
        told.forEach(waiter -> waiter.complete(null));
    }

    private long pauseNanos(Slice slice) {
        long written = slice.revision - revisionSeen;
        long now = System.nanoTime();
        long elapsed = now - seenNanos;
        revisionSeen = slice.revision;
        seenNanos = now;
        return written == 0 ? 0 : Math.min(slice.nanos * PAUSE_SHARE, elapsed / written * REVISIONS_PER_SLICE);
    }

    /** One slice of the sweep. Records its duration, the current revision and whether work remains. */
    private static final class Slice implements StoreState.Batch {
        private boolean pending;
        private long nanos;
        private long revision;

        @Override
        public void write(Store store, KvStateMachine machine) {
            long start = System.nanoTime(); // measured here to exclude the wait for the write lock
            pending = store.isCompactionPending() && !store.compactSlice(SLICE_ROWS_MAX);
            nanos = System.nanoTime() - start;
            revision = store.position().revision();
        }
    }
}
