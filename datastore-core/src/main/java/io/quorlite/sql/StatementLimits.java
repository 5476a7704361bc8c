package io.quorlite.sql;

import java.sql.SQLException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteLimits;

/**
 * Limits the heap, native memory and temporary files of a client's statement on one connection, from {@link #begin} to {@link #end}. Statements from
 * the log run outside of these calls: the limits depend on the member, and a follower must apply whatever the leader committed.
 *
 * <p>Belongs to the connection's user, except for the methods that {@link ResourceWatchdog} calls.
 */
final class StatementLimits {
    private final SQLiteConnection connection;
    private SessionMemory.Account account = SessionMemory.unlimited();
    private int valueBytesMax = SqlWriter.VALUE_BYTES_MAX;
    private volatile LongSupplier tempBytesMax = () -> Long.MAX_VALUE;

    // guarded by this
    private @Nullable Run run;
    private boolean recent;
    private boolean watched;
    private @Nullable SqlFailure exceeded;

    /** One execution of a statement, compared by identity. */
    static final class Run {
        final ProcessUsage.Task task = ProcessUsage.currentTask();
    }

    StatementLimits(SQLiteConnection connection) {
        this.connection = connection;
    }

    void setAccount(SessionMemory.Account charged) {
        account = charged;
    }

    SessionMemory.Account account() {
        return account;
    }

    /**
     * Sets the total size of the process's temporary files above which this connection's statements may not write to
     * them.
     */
    void limitTempFiles(LongSupplier bytesMax) {
        tempBytesMax = bytesMax;
    }

    long tempBytesMax() {
        return tempBytesMax.getAsLong();
    }

    /**
     * Starts enforcing the limits for one statement.
     *
     * @param valueBytes see {@link StatementTraits#valueBytesMax}
     */
    void begin(int valueBytes) throws SQLException {
        valueBytesMax = valueBytes;
        if (valueBytes < SqlWriter.VALUE_BYTES_MAX) {
            connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, valueBytes);
        }
        boolean wasWatched;
        synchronized (this) {
            run = new Run();
            recent = true;
            exceeded = null;
            wasWatched = watched;
            watched = true;
        }
        if (!wasWatched) {
            ResourceWatchdog.OF_PROCESS.watch(this);
        }
    }

    void end() throws SQLException {
        synchronized (this) {
            run = null;
        }
        if (valueBytesMax < SqlWriter.VALUE_BYTES_MAX) {
            connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, SqlWriter.VALUE_BYTES_MAX);
        }
    }

    /** Charges heap that an SQL function is about to allocate. Does nothing for a statement from the log. */
    synchronized void charge(long bytes) throws SqlFailure {
        try {
            if (run != null) {
                account.charge(bytes);
            }
        } catch (SessionMemory.LimitException e) {
            exceeded = e.failure(); // SQLite reports only a generic error for a function
            throw e.failure();
        }
    }

    /** Releases what {@link #charge} took. */
    synchronized void release(long bytes) {
        if (run != null) {
            account.settle(account.usedBytes() - bytes);
        }
    }

    /** Returns the client's failure if a limit may have caused {@code error} in the last statement; null if none did. */
    synchronized @Nullable SqlFailure explain(SqliteError error) {
        SqlFailure failure = exceeded;
        exceeded = null;
        if (failure != null || error.code() != SQLiteErrorCode.SQLITE_TOOBIG.code) {
            return failure;
        }
        return valueBytesMax == SqlWriter.VALUE_BYTES_MAX
                ? error.failure()
                : SqlFailure.ofStatement(
                        error.code(),
                        error.message()
                                + ": this statement computes so many values at once that each value and row is limited to "
                                + valueBytesMax + " bytes; split it");
    }

    /** Returns the running statement; null if there is none. */
    synchronized @Nullable Run current() {
        return run;
    }

    /** Marks this connection as unwatched and returns true if no statement has run since the previous call. */
    synchronized boolean unwatchIfIdle() {
        watched = recent || run != null;
        recent = false;
        return !watched;
    }

    /** Interrupts {@code target} if it still runs. SQLite then also ends the connection's open cursors, which belong to the same client. */
    synchronized void stop(Run target, SqlFailure reason) throws SQLException {
        if (run == target) {
            exceeded = reason;
            connection.getDatabase().interrupt();
        }
    }
}
