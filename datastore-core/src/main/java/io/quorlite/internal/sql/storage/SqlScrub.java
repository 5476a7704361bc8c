package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.pages.PageScrub;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Verifies the pages of all SQL databases in the background, one slice at a time. The first pass after a start reads 10
 * MiB per second. Later passes read 1 MiB per second, after a pause of an hour. Not thread-safe.
 */
public final class SqlScrub {
    public static final long TICK_MILLIS = 100;

    static final int PAUSE_TICKS = 36_000;
    private static final int LATER_SLICE_TICKS = 10;
    private static final long SLICE_BYTES = 1 << 20;

    private final Collection<SqlDatabase> databases;
    private final Deque<SqlDatabase> due = new ArrayDeque<>(); // the head is being verified
    private PageScrub pass = new PageScrub();
    private CompletableFuture<Boolean> slice = CompletableFuture.completedFuture(false);
    private boolean firstPass = true;
    private int ticksLeft;

    /** @param databases a live view of the member's databases */
    SqlScrub(Collection<SqlDatabase> databases) {
        this.databases = databases;
    }

    /** Queues the next slice if it is due. Call it every {@link #TICK_MILLIS}. Does not block. */
    public void tick() {
        if (--ticksLeft > 0) {
            return;
        }
        SqlDatabase current = due.peek();
        if (current == null) {
            due.addAll(databases);
        } else if (slice.getNow(false) || current.isClosed() || current.needsSnapshot() || current.isPaused()) {
            due.remove();
            pass = new PageScrub();
        } else if (!slice.isDone()) {
            return;
        }
        if (due.isEmpty()) {
            firstPass = false;
            ticksLeft = PAUSE_TICKS;
        } else {
            ticksLeft = firstPass ? 1 : LATER_SLICE_TICKS;
            slice = due.element().scrub(pass, SLICE_BYTES);
        }
    }
}
