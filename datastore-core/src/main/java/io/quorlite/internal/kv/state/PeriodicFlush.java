package io.quorlite.internal.kv.state;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits applied changes to the SQLite database file once per second, so that a page that several small writes modify
 * is written only once. Until then, a small write is durable only in the Raft log and is replayed after a crash. Large
 * writes are flushed without this delay.
 *
 * <p>If the leader's disk is slower than its followers', an acknowledged write may briefly be on disk only in the
 * followers' Raft logs. The leader does not flush earlier to cover that case, because every write would then wait for
 * the slow disk.
 */
public final class PeriodicFlush {
    /**
     * The interval between flushes to the database file. At 20 writes per second, it cuts database I/O to an eighth of
     * flushing each write; a longer interval saves little more.
     */
    public static final long TICK_MILLIS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(PeriodicFlush.class);

    private final StoreState state;
    private final Executor maintenance;
    private final Consumer<Throwable> fatal;
    private final AtomicBoolean waiting = new AtomicBoolean();

    public PeriodicFlush(StoreState state, Executor maintenance, Consumer<Throwable> fatal) {
        this.state = state;
        this.maintenance = maintenance;
        this.fatal = fatal;
    }

    /** Schedules a flush if there are unsaved changes. Does not block. */
    public void tick() {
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
