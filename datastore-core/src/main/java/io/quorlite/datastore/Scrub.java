package io.quorlite.datastore;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the checksums of the whole history in the background, a little each second, so that a row corrupted on disk
 * is found while other members still have it. Pages in the OS cache are read from there. Runs on the maintenance
 * thread.
 */
final class Scrub {
    static final long TICK_MILLIS = 1_000;

    /** The pause between two full passes: one hour. */
    static final int REST_TICKS = 3_600;

    /** The maximum rows per slice, which take a few milliseconds. A pass over 8 GiB takes two to three hours. */
    private static final int ROWS_MAX = 4_000;

    private static final long BYTES_MAX = 1 << 20;

    /** If more revisions than this were written since the last slice, the next slice is smaller. */
    private static final long BUSY_REVISIONS = 100;

    private static final int BUSY_SHARE = 4;

    private static final Logger log = LoggerFactory.getLogger(Scrub.class);

    private final StoreState state;
    private final Executor maintenance;
    private final Consumer<Throwable> fatal;
    private final AtomicInteger rest = new AtomicInteger(); // ticks until the next pass
    private long next; // this and revisionSeen are used only by the maintenance thread
    private long revisionSeen;

    /**
     * @param fatal receives any corruption or other error that the scrub finds
     */
    Scrub(StoreState state, Executor maintenance, Consumer<Throwable> fatal) {
        this.state = state;
        this.maintenance = maintenance;
        this.fatal = fatal;
    }

    /** Schedules the next slice, unless pausing between passes. Call it every {@link #TICK_MILLIS}. */
    void tick() {
        if (rest.getAndUpdate(left -> Math.max(0, left - 1)) == 0) {
            scheduleSlice();
        }
    }

    /** Schedules the next slice immediately, starting a new pass if the last one is complete. */
    void scheduleSlice() {
        try {
            maintenance.execute(this::slice);
        } catch (RejectedExecutionException e) {
            log.debug("skipping the checksum scan: the member is closing");
        }
    }

    private void slice() {
        long revision = state.revision();
        int share = revision - revisionSeen > BUSY_REVISIONS ? BUSY_SHARE : 1;
        revisionSeen = revision;
        long from = next;
        next = 0; // if verify throws, the next pass restarts instead of retrying this slice forever
        try {
            next = state.use(store -> store.verify(from, ROWS_MAX / share, BYTES_MAX / share));
            if (next == 0) {
                rest.set(REST_TICKS);
            }
        } catch (DatastoreException outOfService) {
            log.debug("skipping the background checksum scan: {}", outOfService.getMessage());
        } catch (RuntimeException | Error e) {
            rest.set(REST_TICKS); // a single-node cluster keeps running despite the corruption
            fatal.accept(e);
        }
    }
}
