package io.quorlite.internal.sql.statement;

import java.sql.SQLException;
import java.util.function.LongSupplier;
import org.sqlite.SQLiteConnection;

/** The timeout and the cancellation of the client's statement that runs on a write connection. Thread-safe. */
public final class WriterDeadline {
    private final SQLiteConnection connection;

    // guarded by this
    private LongSupplier timeoutNanos = () -> Long.MAX_VALUE;
    private long begunNanos;
    private long nanosMax;
    private boolean running;
    private boolean interrupted;

    WriterDeadline(SQLiteConnection connection) {
        this.connection = connection;
    }

    /** Sets the supplier of the timeout, which the statement's own thread calls at the start. */
    synchronized void setTimeout(LongSupplier nanos) {
        timeoutNanos = nanos;
    }

    synchronized void setRunning(boolean now) {
        running = now;
        interrupted = false;
        if (now) {
            begunNanos = System.nanoTime();
            nanosMax = timeoutNanos.getAsLong();
        }
    }

    synchronized boolean isRunning() {
        return running;
    }

    /** Returns whether the running statement was interrupted or has timed out. */
    synchronized boolean isCancelled() {
        return interrupted || isOverdue();
    }

    private boolean isOverdue() {
        return running && System.nanoTime() - begunNanos > nanosMax;
    }

    synchronized void interrupt() throws SQLException {
        if (running) {
            interrupted = true;
            connection.getDatabase().interrupt();
        }
    }
}
