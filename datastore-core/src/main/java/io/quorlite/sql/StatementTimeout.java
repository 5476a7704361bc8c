package io.quorlite.sql;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of a session's calls. After the deadline it cancels the call repeatedly until it ends, because SQLite
 * ignores an interrupt between two statements. One timer task serves many short calls: it fires at the first call's
 * deadline and reschedules itself for the current call. Thread-safe; supports one call at a time.
 */
final class StatementTimeout implements AutoCloseable {
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ScheduledExecutorService timer;
    private final Runnable cancel;
    private @Nullable ScheduledFuture<?> look; // the next check; guarded by this, as are the fields below
    private long lookNanos;
    private long endNanos; // deadline of the running call
    private boolean limited; // whether a call with a timeout is running

    StatementTimeout(ScheduledExecutorService timer, Runnable cancel) {
        this.timer = timer;
        this.cancel = cancel;
    }

    /** Starts the timeout for a call. */
    synchronized void begin(int millis) {
        limited = true;
        endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        if (look == null || lookNanos - endNanos > 0) {
            lookAt(endNanos);
        }
    }

    /** Ends the timeout. No cancellation happens after this method returns. */
    synchronized void end() {
        limited = false;
    }

    private void lookAt(long nanos) {
        close();
        lookNanos = nanos;
        look = timer.schedule(this::look, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private synchronized void look() {
        look = null;
        if (!limited) {
            return; // the next call schedules a new check
        }
        long now = System.nanoTime();
        if (endNanos - now > 0) {
            lookAt(endNanos);
        } else {
            cancel.run();
            lookAt(now + AGAIN_NANOS);
        }
    }

    /** Cancels the scheduled check. */
    @Override
    public synchronized void close() {
        if (look != null) {
            look.cancel(false);
            look = null;
        }
    }
}
