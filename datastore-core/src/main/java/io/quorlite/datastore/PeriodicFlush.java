package io.quorlite.datastore;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes applied changes to the database file once per second. In between, a small write exists only in the Raft log
 * and is replayed after a crash. Pages that several small writes share are thus written once. Large writes are flushed
 * without this delay.
 *
 * <p>If the leader's disk is slower than its followers', a write may briefly exist only in their logs. The leader does
 * not flush earlier for that reason, because every write would then wait for the slow disk.
 */
final class PeriodicFlush {
    /**
     * The flush interval. At 20 writes per second it cuts database I/O to an eighth; a longer interval saves little
     * more.
     */
    static final long TICK_MILLIS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(PeriodicFlush.class);

    private final StoreState state;
    private final Executor maintenance;
    private final Consumer<Throwable> fatal;
    private final AtomicBoolean waiting = new AtomicBoolean();

    PeriodicFlush(StoreState state, Executor maintenance, Consumer<Throwable> fatal) {
        this.state = state;
        this.maintenance = maintenance;
        this.fatal = fatal;
    }

    /** Schedules a flush if there are unsaved changes. Does not block. */
    void tick() {
        if (!state.isUnsaved() || !waiting.compareAndSet(false, true)) {
            return;
        }
        try {
            maintenance.execute(this::save);
        } catch (RejectedExecutionException e) {
            log.debug("skipping the periodic flush: the member is closing, which flushes the remaining changes");
        }
    }

    private void save() {
        waiting.set(false);
        try {
            state.save();
        } catch (RuntimeException | Error e) {
            fatal.accept(e);
        }
    }
}
