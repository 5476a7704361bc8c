package io.quorlite.internal.integrity.repair;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.storage.sqlite.CorruptRowException;
import io.quorlite.internal.support.Loggers;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * A background scan that verifies the checksums of all rows of the key history, a little each second, so that a row
 * corrupted on disk is found while other members still have an intact copy. It does not bypass the OS page cache. Runs
 * on the maintenance thread.
 */
public final class Scrub {
    public static final long TICK_MILLIS = 1_000;

    /** The pause between two complete checksum scans of the database, in one-second ticks: one hour. */
    static final int PAUSE_TICKS = 3_600;

    /**
     * The maximum number of rows whose checksums are verified per second, which takes a few milliseconds. Scanning 8
     * GiB takes two to three hours.
     */
    private static final int ROWS_MAX = 4_000;

    private static final long BYTES_MAX = 1 << 20;

    /**
     * The write load at which the checksum scan slows down: if more revisions than this were written since its last
     * step, the next step verifies fewer rows.
     */
    private static final long BUSY_REVISIONS = 100;

    private static final int BUSY_DIVISOR = 4;

    private static final Logger log = Loggers.getLogger(Scrub.class);

    private final StoreState state;
    private final Executor maintenance;
    private final Consumer<Throwable> fatal;
    private final AtomicInteger pauseTicksLeft = new AtomicInteger(); // ticks until the next pass
    private long next; // this field and revisionSeen are used only by the maintenance thread
    private long revisionSeen;

    /**
     * Creates the background checksum scan.
     *
     * @param fatal receives any corruption or other error that the scan finds
     */
    Scrub(StoreState state, Executor maintenance, Consumer<Throwable> fatal) {
        this.state = state;
        this.maintenance = maintenance;
        this.fatal = fatal;
    }

    /**
     * Schedules the checksum verification of the next rows, unless the scan is pausing after a complete pass. Call it
     * every {@link #TICK_MILLIS}.
     */
    public void tick() {
        if (pauseTicksLeft.getAndUpdate(left -> Math.max(0, left - 1)) == 0) {
            scheduleSlice();
        }
    }

    /**
     * Schedules the checksum verification of the next rows immediately. Starts again at the first row if the last pass
     * is complete.
     */
    void scheduleSlice() {
        try {
            maintenance.execute(this::slice);
        } catch (RejectedExecutionException e) {
            log.debug("skipping the checksum scan: the member is closing");
        }
    }

    private void slice() {
        long revision = state.revision();
        int divisor = revision - revisionSeen > BUSY_REVISIONS ? BUSY_DIVISOR : 1;
        revisionSeen = revision;
        long from = next;
        next = 0; // if verify throws, the next pass restarts instead of retrying this slice forever
        try {
            next = state.use(store -> store.verify(from, ROWS_MAX / divisor, BYTES_MAX / divisor));
            if (next == 0) {
                pauseTicksLeft.set(PAUSE_TICKS);
            }
        } catch (DatastoreException outOfService) {
            log.debug("skipping the background checksum scan: {}", outOfService.getMessage());
        } catch (CorruptRowException e) {
            next = Math.max(from, e.rowId())
                    + 1; // resume after this row: a single-node cluster keeps running, and must find every corrupt row
            fatal.accept(e);
        } catch (RuntimeException | Error e) {
            pauseTicksLeft.set(PAUSE_TICKS);
            fatal.accept(e);
        }
    }
}
