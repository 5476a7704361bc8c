package io.quorlite.internal.sql.common;

import java.sql.SQLException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.SQLiteLimits;

/**
 * Limits the heap, native memory and temporary files of a client's statement on one SQLite connection, from
 * {@link #begin} to {@link #end}. Statements from committed log entries are not limited, because a follower must apply
 * whatever the leader committed.
 *
 * <p>Used by the thread that uses the connection, except for the methods that {@link ResourceWatchdog} calls.
 */
public final class StatementLimits {
    /** The maximum size of one value or row, including values that functions compute. */
    public static final int VALUE_BYTES_MAX = 64 << 20;

    private final SQLiteConnection connection;
    private SessionMemory.Account account = SessionMemory.unlimited();

    /**
     * The account for functions that SQLite calls outside a client's statement: while it plans a statement with the
     * samples of {@code ANALYZE}, checks an index, or restores a commit group.
     */
    private final SessionMemory.Account internalAccount = SessionMemory.OF_PROCESS.open();

    private boolean applyingLog;
    private long bytesUntilEnd;
    private int valueBytesMax = VALUE_BYTES_MAX;
    private volatile LongSupplier tempBytesMax = () -> Long.MAX_VALUE;
    private volatile SpaceLedger ledger = ApplySpace.UNLIMITED.ledger();
    private volatile SpaceLedger.@Nullable Use use;

    // guarded by this
    private @Nullable Run run;
    private boolean recent;
    private boolean watched;
    private @Nullable SqlFailure exceeded;

    /** One execution of a statement, compared by identity. */
    static final class Run {
        final ProcessUsage.Task task = ProcessUsage.currentTask();
        final MemoryReservation reservation;
        private @Nullable SqlFailure cutOffBy; // guarded by the StatementLimits

        private Run(MemoryReservation reservation) {
            this.reservation = reservation;
        }
    }

    /** Reports a statement that was stopped within a row. Its results and its effects must be discarded. */
    public static final class CutOffException extends SQLiteException {
        private static final long serialVersionUID = 1;

        private CutOffException() {
            super("interrupted", SQLiteErrorCode.SQLITE_INTERRUPT);
        }
    }

    public StatementLimits(SQLiteConnection connection) {
        this.connection = connection;
    }

    public void setAccount(SessionMemory.Account charged) {
        account = charged;
    }

    public SessionMemory.Account account() {
        return account;
    }

    /**
     * Sets the limit on the total size of all SQLite temporary files in this process. Above it, a statement on this
     * connection that is writing to disk is interrupted.
     */
    public void limitTempFiles(LongSupplier bytesMax) {
        tempBytesMax = bytesMax;
    }

    /** Sets the disk of the connection. A statement that is about to fill that disk is interrupted. */
    public void limitDisk(SpaceLedger disk) {
        ledger = disk;
    }

    /** Sets the use of the following statements; null stands for a query, which writes only temporary files. */
    public void setUse(SpaceLedger.@Nullable Use next) {
        use = next;
    }

    SpaceLedger ledger() {
        return ledger;
    }

    SpaceLedger.Use use() {
        SpaceLedger.Use known = use;
        return known == null ? ledger.cleanupUse() : known;
    }

    long tempBytesMax() {
        return tempBytesMax.getAsLong();
    }

    /**
     * Starts enforcing the limits for one client statement. Waits while other statements have reserved the native
     * memory that this one may need.
     *
     * @throws SqlFailure if the statement cannot start
     */
    public void begin(StatementDemand demand) throws SQLException, SqlFailure {
        MemoryReservation reservation = MemoryReservation.of(demand.unstoppableBytes());
        int valueBytes = demand.valueBytesMax();
        valueBytesMax = valueBytes;
        if (valueBytes < VALUE_BYTES_MAX) {
            connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, valueBytes);
        }
        boolean wasWatched;
        synchronized (this) {
            run = new Run(reservation);
            recent = true;
            exceeded = null;
            wasWatched = watched;
            watched = true;
        }
        if (!wasWatched) {
            ResourceWatchdog.OF_PROCESS.watch(this);
        }
    }

    /**
     * Ends the statement.
     *
     * @throws CutOffException if the statement was stopped within a row, whatever SQLite has reported
     */
    public void end() throws SQLException {
        if (bytesUntilEnd > 0) {
            release(bytesUntilEnd);
            bytesUntilEnd = 0;
        }
        Run ended;
        synchronized (this) {
            ended = run;
            run = null;
        }
        SqlFailure cutOffBy = ended == null ? null : ended.cutOffBy;
        if (ended != null) {
            ended.reservation.release();
        }
        if (cutOffBy != null || valueBytesMax < VALUE_BYTES_MAX) {
            connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, VALUE_BYTES_MAX);
        }
        if (cutOffBy != null) {
            abortedBy(cutOffBy); // an earlier call of explain may have taken the reason
            throw new CutOffException();
        }
    }

    /** Sets whether the following statements come from a committed log entry, which no limit may fail. */
    public void setApplyingLog(boolean applying) {
        applyingLog = applying;
    }

    public boolean isApplyingLog() {
        return applyingLog;
    }

    private SessionMemory.Account functionsAccount() {
        return run != null ? account : internalAccount;
    }

    /** Counts heap that an SQL function is about to allocate against the limit of all SQL sessions. */
    public synchronized void charge(long bytes) throws SqlFailure {
        try {
            if (!applyingLog) {
                functionsAccount()
                        .charge(bytes, "give SQL functions shorter values, and aggregates fewer rows or groups");
            }
        } catch (SessionMemory.LimitException e) {
            // remember the cause for explain(), since SQLite reports a function's failure only as a generic error
            exceeded = e.failure();
            throw e.failure();
        }
    }

    /** Charges heap until {@link #end}. Does nothing unless a client's statement is running. */
    public synchronized void chargeUntilEnd(long bytes) throws SqlFailure {
        if (run != null) {
            charge(bytes);
            bytesUntilEnd += bytes;
        }
    }

    /** Records the reason for which the running statement was aborted, which {@link #explain} then returns. */
    public synchronized void abortedBy(SqlFailure reason) {
        exceeded = reason;
    }

    /** Releases what {@link #charge} took. */
    public synchronized void release(long bytes) {
        SessionMemory.Account charged = functionsAccount();
        charged.settle(charged.usedBytes() - bytes);
    }

    /**
     * Translates SQLite's {@code error} for the last statement into a failure that names the exceeded memory, disk or
     * size limit. Returns null if no limit was involved.
     */
    public synchronized @Nullable SqlFailure explain(SqliteError error) {
        SqlFailure failure = exceeded;
        exceeded = null;
        if (failure != null || error.code() != SQLiteErrorCode.SQLITE_TOOBIG.code) {
            return failure;
        }
        return valueBytesMax == VALUE_BYTES_MAX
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

    /**
     * Returns true if no statement has run since the previous call, and then notes that {@link ResourceWatchdog} no
     * longer monitors this connection.
     */
    synchronized boolean unwatchIfIdle() {
        watched = recent || run != null;
        recent = false;
        return !watched;
    }

    /**
     * Interrupts the statement {@code target} if it is still running, and records {@code reason} as its failure. SQLite
     * also aborts the connection's open cursors, which belong to the same client.
     */
    synchronized void stop(Run target, SqlFailure reason) throws SQLException {
        if (run == target) {
            exceeded = reason;
            connection.getDatabase().interrupt();
        }
    }

    /** Stops the statement like {@link #stop}, and also keeps it from computing the rest of its current row. */
    synchronized void cutOff(Run target, SqlFailure reason) throws SQLException {
        if (run == target) {
            stop(target, reason);
            target.cutOffBy = reason;
            RunningConnection.rejectLargeValues(connection);
        }
    }
}
