package io.quorlite.internal.sql.statement;

import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.sqlite.SQLiteConnection;

/** The timeout and the cancellation of the client's statement that runs on a write connection. Thread-safe. */
public final class WriterDeadline {
    /**
     * The number of checks for which a statement may ignore its interrupt, in addition to a tenth of its timeout.
     * Counting checks instead of seconds excludes pauses of the whole process.
     */
    private static final int GRACE_CHECKS = 5;

    private final SQLiteConnection connection;

    // guarded by this
    private LongSupplier timeoutNanos = () -> Long.MAX_VALUE;
    private long begunNanos;
    private long nanosMax;
    private long overdueChecks;
    private boolean running;
    private boolean replaying; // a replay is never interrupted, but can hang
    private boolean interrupted;
    private boolean deposed;

    WriterDeadline(SQLiteConnection connection) {
        this.connection = connection;
    }

    /** Sets the supplier of the timeout, which the statement's own thread calls at the start. */
    synchronized void setTimeout(LongSupplier nanos) {
        timeoutNanos = nanos;
    }

    synchronized void setRunning(boolean now) {
        running = now;
        replaying = false;
        interrupted = false;
        overdueChecks = 0;
        if (now) {
            begunNanos = System.nanoTime();
            nanosMax = timeoutNanos.getAsLong();
        }
    }

    /** Starts the clock for a statement that cannot be interrupted, so that {@link #isHung} covers it. */
    public synchronized void beginReplay() {
        setRunning(true);
        replaying = true;
    }

    /**
     * Sets whether a former leader waits for the statement. The log waits too, so the statement's timeout no longer
     * applies.
     */
    public synchronized void setDeposed(boolean waiting) {
        deposed = waiting;
    }

    /** Returns whether a statement is running that may be interrupted. */
    synchronized boolean isRunning() {
        return running && !replaying;
    }

    /** Returns whether the running statement was interrupted or has timed out. */
    synchronized boolean isCancelled() {
        return interrupted || (!replaying && isOverdue());
    }

    private boolean isOverdue() {
        return running && System.nanoTime() - begunNanos > nanosMax;
    }

    synchronized void interrupt() throws SQLException {
        if (isRunning()) {
            interrupted = true;
            connection.getDatabase().interrupt();
        }
    }

    /**
     * Interrupts a statement that has timed out, because SQLite polls the timeout only after thousands of rows. Call it
     * every second.
     */
    public synchronized void check() throws SQLException {
        if (isOverdue() || (running && deposed)) {
            overdueChecks++;
            interrupt();
        }
    }

    /**
     * Returns whether the running statement has ignored its timeout, for example in a function that does not return.
     */
    public synchronized boolean isHung() {
        return overdueChecks > graceChecks(deposed ? 0 : nanosMax);
    }

    /** Returns for how many checks a statement may ignore its interrupt before it counts as hung. */
    public static long graceChecks(long statementTimeoutNanos) {
        return GRACE_CHECKS + TimeUnit.NANOSECONDS.toSeconds(statementTimeoutNanos / 10);
    }
}
