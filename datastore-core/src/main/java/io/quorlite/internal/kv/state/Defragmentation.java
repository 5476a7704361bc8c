package io.quorlite.internal.kv.state;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DefragmentResult;
import io.quorlite.datastore.internal.Durations;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.metrics.Histogram;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Returns the key-value database's unused space to the file system. It works in slices: short database transactions
 * that run between batches of applied log entries. Only one defragmentation runs at a time; concurrent callers share
 * its result. Thread-safe; slices run on the maintenance thread, which shares the write lock with the apply thread.
 */
public final class Defragmentation {
    /**
     * The pause between two defragmentation steps (slices) while clients are writing, as a multiple of the last step's
     * duration.
     */
    private static final int PAUSE_FACTOR = 9;

    /** The polling interval while waiting for a compaction to finish. */
    private static final long COMPACTION_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The retry interval while an open read prevents truncation of SQLite's WAL. Each attempt blocks writes for up to
     * 50 ms.
     */
    private static final long READER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The size of SQLite's WAL at which defragmentation pauses until the WAL can be truncated. During a long read, such
     * as a backup, all pages that defragmentation moves accumulate in the WAL. Ordinary writes alone stay below this
     * size.
     */
    private static final long WAL_BYTES_MAX = 64L << 20;

    /** The lowest bucket boundary of the duration histogram. The buckets match etcd's. */
    private static final long BOUND_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int BOUNDS = 13;

    private static final Logger log = Loggers.getLogger(Defragmentation.class);

    private final StoreState state;
    private final CompactionSweep sweep;
    private final BooleanSupplier diskIsFull;
    private final ScheduledExecutorService maintenance;
    private final Consumer<Throwable> fatal;
    private final Histogram durations = Histogram.doubling(BOUND_NANOS_MIN, BOUNDS);
    private @Nullable Run currentRun; // guarded by this

    public Defragmentation(
            StoreState state,
            CompactionSweep sweep,
            BooleanSupplier diskIsFull,
            ScheduledExecutorService maintenance,
            Consumer<Throwable> fatal) {
        this.state = state;
        this.sweep = sweep;
        this.diskIsFull = diskIsFull;
        this.maintenance = maintenance;
        this.fatal = fatal;
    }

    /**
     * Starts a defragmentation, or joins the one in progress.
     *
     * @param longest the time after which to stop, even if more space could be reclaimed
     */
    public CompletableFuture<DefragmentResult> start(Duration longest) {
        Run run;
        synchronized (this) {
            if (currentRun != null) {
                return currentRun.result.copy();
            }
            run = new Run(longest.toNanos());
            currentRun = run;
        }
        run.schedule(0);
        return run.result.copy();
    }

    public synchronized void stop(DatastoreException reason) {
        if (currentRun != null) {
            currentRun.result.completeExceptionally(reason);
        }
    }

    public synchronized boolean isRunning() {
        return currentRun != null;
    }

    /** Returns the histogram of the durations of finished defragmentations. */
    public Durations durations() {
        return durations;
    }

    private synchronized void ended() {
        currentRun = null;
    }

    /** One defragmentation from start to finish, executed as many short steps. */
    private final class Run {
        private final CompletableFuture<DefragmentResult> result = new CompletableFuture<>();
        private final long longestNanos;
        private final long startNanos = System.nanoTime();
        private long bytesBefore = -1;
        private boolean packed;
        private long revisionSeen;
        private CompletableFuture<Void> swept = CompletableFuture.completedFuture(null);

        Run(long longestNanos) {
            this.longestNanos = longestNanos;
        }

        void schedule(long delayNanos) {
            try {
                maintenance.schedule(this::step, delayNanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                fail(ExceptionMapper.stopped());
            }
        }

        private void step() {
            try {
                if (bytesBefore < 0) {
                    bytesBefore = state.use(Store::diskBytes);
                }
                boolean timedOut = System.nanoTime() - startNanos >= longestNanos;
                if (packed || timedOut) {
                    finish(timedOut);
                    return;
                }
                if (state.use(store -> store.diskBytes() - store.size().totalBytes()) > WAL_BYTES_MAX
                        && !truncateWal()) {
                    schedule(READER_WAIT_NANOS);
                    return;
                }
                Slice slice = new Slice(!diskIsFull.getAsBoolean());
                state.write(slice);
                packed = slice.done;
                long written = slice.revision - revisionSeen;
                revisionSeen = slice.revision;
                if (slice.waits) {
                    awaitSweep();
                } else {
                    schedule(Throttle.pauseNanos(slice.nanos * PAUSE_FACTOR, written));
                }
            } catch (DatastoreException stopped) {
                fail(stopped);
            } catch (IOException e) {
                fail(ExceptionMapper.stopped());
                fatal.accept(new UncheckedIOException("defragmentation failed", e));
            } catch (RuntimeException | Error e) {
                fail(ExceptionMapper.stopped());
                fatal.accept(e);
            }
        }

        /** Waits for the deletion of compacted rows, which runs faster while a caller waits. */
        private void awaitSweep() {
            if (swept.isDone()) {
                swept = sweep.swept();
            }
            schedule(COMPACTION_WAIT_NANOS);
        }

        /**
         * Checkpoints and truncates the WAL, and returns whether that succeeded. Until then the database file does not
         * shrink.
         */
        private boolean truncateWal() throws IOException {
            state.persist(); // sync first, so that little is left to sync under the write lock
            boolean[] truncated = new boolean[1];
            state.write((store, machine) -> truncated[0] = store.releaseWal());
            return truncated[0];
        }

        private void finish(boolean timedOut) throws IOException {
            boolean truncated = truncateWal();
            if (!truncated && !timedOut) {
                schedule(READER_WAIT_NANOS);
                return;
            }
            long nanos = System.nanoTime() - startNanos;
            DefragmentResult summary =
                    new DefragmentResult(bytesBefore, state.use(Store::diskBytes), packed && truncated);
            durations.add(nanos);
            log.info(
                    "defragmentation finished bytesBefore={} bytesAfter={} complete={} millis={}",
                    summary.bytesBefore(),
                    summary.bytesAfter(),
                    summary.complete(),
                    TimeUnit.NANOSECONDS.toMillis(nanos));
            ended();
            result.complete(summary);
        }

        private void fail(DatastoreException reason) {
            ended();
            result.completeExceptionally(reason);
        }
    }

    /**
     * One short step of a defragmentation. Records its duration, the current revision, and whether the defragmentation
     * is done or must wait for a compaction.
     */
    private static final class Slice implements StoreState.Batch {
        private final boolean rows;
        private boolean done;
        private boolean waits;
        private long nanos;
        private long revision;

        Slice(boolean rows) {
            this.rows = rows;
        }

        @Override
        public void write(Store store, KvStateMachine machine) {
            long start = System.nanoTime(); // measured here to exclude the wait for the write lock
            waits = store.isCompactionPending(); // do not move rows that compaction will delete
            done = !waits && store.defragmentStep(rows);
            nanos = System.nanoTime() - start;
            revision = store.position().revision();
        }
    }
}
