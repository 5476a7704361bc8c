package io.quorlite.internal.sql.session;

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
    private static final long RECANCEL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ScheduledExecutorService timer;
    private final Runnable cancel;
    private @Nullable ScheduledFuture<?> check; // the next check; guarded by this, as are the fields below
    private long checkNanos;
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
        if (check == null || checkNanos - endNanos > 0) {
            scheduleCheck(endNanos);
        }
    }

    /** Ends the timeout. No cancellation happens after this method returns. */
    synchronized void end() {
        limited = false;
    }

    private void scheduleCheck(long nanos) {
        close();
        checkNanos = nanos;
        check = timer.schedule(this::check, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private synchronized void check() {
        check = null;
        if (!limited) {
            return; // no timed call is running; the next one schedules a new check
        }
        long now = System.nanoTime();
        if (endNanos - now > 0) {
            scheduleCheck(endNanos);
        } else {
            cancel.run();
            scheduleCheck(now + RECANCEL_NANOS);
        }
    }

    /** Cancels the timer task that checks for an expired timeout. */
    @Override
    public synchronized void close() {
        if (check != null) {
            check.cancel(false);
            check = null;
        }
    }
}
