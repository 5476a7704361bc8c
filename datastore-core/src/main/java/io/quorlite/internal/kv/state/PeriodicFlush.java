package io.quorlite.internal.kv.state;

import io.quorlite.internal.support.Loggers;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Commits applied changes to the SQLite database file periodically, so that a page that several small writes modify is
 * written only once. Until then, a small write is durable only in the Raft log and is replayed after a crash. Large
 * writes are flushed without this delay.
 *
 * <p>If the leader's disk is slower than its followers', an acknowledged write may briefly be on disk only in the
 * followers' Raft logs. The leader does not flush earlier to cover that case, because every write would then wait for
 * the slow disk.
 */
public final class PeriodicFlush {
    /** The interval at which changes are flushed if they are {@linkplain StoreState#isSaveDue due}. */
    public static final long TICK_MILLIS = 1_000;

    /**
     * The number of one-second ticks after which even small changes are flushed. By default Linux also keeps unsynced
     * pages in memory for 30 seconds, so the file can lag this much after a power loss anyway.
     */
    private static final int UNSAVED_TICKS_MAX = 30;

    private static final Logger log = Loggers.getLogger(PeriodicFlush.class);

    private final StoreState state;
    private final Executor maintenance;
    private final Consumer<Throwable> fatal;
    private final AtomicBoolean waiting = new AtomicBoolean();
    private final AtomicInteger unsavedTicks = new AtomicInteger();

    public PeriodicFlush(StoreState state, Executor maintenance, Consumer<Throwable> fatal) {
        this.state = state;
        this.maintenance = maintenance;
        this.fatal = fatal;
    }

    /**
     * Schedules a flush to the database file if {@code StoreState.isSaveDue} is true, or if changes have been unsaved
     * for {@code UNSAVED_TICKS_MAX} ticks. Does not block.
     */
    public void tick() {
        if (!state.isUnsaved()) {
            unsavedTicks.set(0);
            return;
        }
        boolean old = unsavedTicks.incrementAndGet() >= UNSAVED_TICKS_MAX;
        if (!(old || state.isSaveDue()) || !waiting.compareAndSet(false, true)) {
            return;
        }
        unsavedTicks.set(0);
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
