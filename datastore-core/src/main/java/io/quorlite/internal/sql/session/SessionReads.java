package io.quorlite.internal.sql.session;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.CancellableWait;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.SqlReader;
import io.quorlite.internal.sql.statement.SqlReaders;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.SqlRows;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.sql.statement.UnreadRows;
import io.quorlite.internal.sql.write.ScheduledTransaction;
import io.quorlite.internal.sql.write.TransactionTranscript;
import io.quorlite.internal.storage.sqlite.ReadConnection;
import io.quorlite.jdbc.session.Description;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a session's statements on read connections, which it borrows for one statement or as the snapshot of a
 * transaction. One thread at a time may use it, except for {@link #cancel}.
 */
final class SessionReads {
    private final SqlReaders readers;
    private final ReadBarrier barrier;
    private final CancellableWait waits;
    private final LongSupplier millis;

    private SessionMemory.Account account = SessionMemory.unlimited();
    private Runnable abort = () -> {};
    private @Nullable ReadConnection<SqlReader> snapshot; // the open transaction's read connection
    private long sequence = ScheduledTransaction.NO_SEQUENCE;
    private final List<UnreadRows> unread = new ArrayList<>(); // the open cursors on that read connection
    private final Object cancelLock = new Object();
    private @Nullable SqlReader activeReader; // the reader that cancel() interrupts; guarded by cancelLock

    /**
     * Creates the object without borrowing a connection.
     *
     * @param barrier awaited before a connection is borrowed
     * @param waits makes the wait for the barrier cancellable
     * @param millis the wall clock
     */
    SessionReads(SqlReaders readers, ReadBarrier barrier, CancellableWait waits, LongSupplier millis) {
        this.readers = readers;
        this.barrier = barrier;
        this.waits = waits;
        this.millis = millis;
    }

    /** Sets the memory account to which results are charged. */
    void setAccount(SessionMemory.Account charged) {
        account = charged;
    }

    /** Sets the task that ends this session's reads if they keep the WAL too large; see {@link SqlReaders#abortOld}. */
    void onWalTooLarge(Runnable task) {
        abort = task;
    }

    /**
     * Returns the statement's role, which determines how the session runs it. As in SQLite, {@code PRAGMA optimize}
     * does nothing on a read-only connection.
     */
    static StatementTraits.Role roleOf(StatementTraits traits, boolean readOnly) {
        return readOnly && traits.isPragma("optimize") ? StatementTraits.Role.NOTHING : traits.role();
    }

    /** Returns the reader of the open transaction. The first call takes the snapshot. */
    SqlReader snapshot(TransactionTranscript open, boolean readOnly) throws SqlFailure {
        ReadConnection<SqlReader> taken = snapshot;
        if (taken == null) {
            taken = borrow(open, !readOnly);
            readers.holdForTransaction(taken);
            snapshot = taken;
            sequence = taken.reader().sequence();
        }
        return taken.reader();
    }

    boolean hasSnapshot() {
        return snapshot != null;
    }

    /**
     * Returns the sequence number of the last commit group in the snapshot. Returns
     * {@link ScheduledTransaction#NO_SEQUENCE} if there is no snapshot, or if the transaction must be replayed on the
     * write connection even though the database is unchanged.
     */
    long sequence() {
        return sequence;
    }

    /** Closes the snapshot's cursors and returns its connection to the pool, if there is a snapshot. */
    void endSnapshot() {
        ReadConnection<SqlReader> taken = snapshot;
        if (taken != null) {
            snapshot = null;
            sequence = ScheduledTransaction.NO_SEQUENCE;
            unread.forEach(UnreadRows::close);
            unread.clear();
            release(taken);
        }
    }

    /**
     * Hands the transaction's read connection over to the cursors that are still open on it, if there are any. The last
     * cursor to close returns the connection to the pool.
     */
    void keepCursors() {
        ReadConnection<SqlReader> taken = snapshot;
        unread.removeIf(UnreadRows::isClosed);
        if (taken == null || unread.isEmpty()) {
            return;
        }
        List<UnreadRows> kept = List.copyOf(unread);
        for (UnreadRows rows : kept) {
            rows.whenClosed(() -> {
                if (kept.stream().allMatch(UnreadRows::isClosed)) {
                    readers.release(taken);
                }
            });
        }
        unread.clear();
        snapshot = null;
        sequence = ScheduledTransaction.NO_SEQUENCE;
        activate(null);
    }

    /** Runs a query or a savepoint statement, and records its results so that a later write can validate them. */
    List<SqlResult> executeAndRecord(
            TransactionTranscript open,
            SqlReader reader,
            String sql,
            StatementTraits traits,
            List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        for (List<SqlValue> parameters : parameterSets) {
            results.add(open.executeAndRecord(reader, sql, parameters, millis.getAsLong()));
            if (traits.role() == StatementTraits.Role.SAVEPOINT) {
                // forces a replay, so that the write connection has the savepoint too
                sequence = ScheduledTransaction.NO_SEQUENCE;
            }
        }
        return results;
    }

    /**
     * Runs a query in a read-only transaction, and streams its results. Unlike in a read-write transaction, the results
     * are not recorded, because they never have to be validated later.
     */
    List<SqlResult> stream(
            TransactionTranscript open, SqlReader reader, StatementTraits traits, List<List<SqlValue>> parameterSets)
            throws SqlFailure {
        List<SqlResult> results = new ArrayList<>(parameterSets.size());
        for (List<SqlValue> parameters : parameterSets) {
            open.admit(reader, traits);
            SqlRows rows = reader.query(traits, parameters, millis.getAsLong());
            results.add(result(open, rows));
            if (rows != null && rows.unread() != null) {
                unread.removeIf(UnreadRows::isClosed);
                unread.add(rows.unread());
            }
        }
        return results;
    }

    /** Describes a statement's parameters and columns without running it, while no transaction is open. */
    Description describe(TransactionTranscript only, String sql) throws SqlFailure {
        ReadConnection<SqlReader> taken = borrow(only, false);
        try {
            return taken.reader().describe(sql);
        } finally {
            release(taken);
        }
    }

    /**
     * Runs a query in auto-commit mode, if possible while the read barrier is in flight. Returns null if the statement
     * is not a query.
     */
    @Nullable List<SqlResult> queryAutoCommit(
            TransactionTranscript only, String sql, List<List<SqlValue>> parameterSets, boolean readOnly)
            throws SqlFailure {
        if (parameterSets.size() != 1) { // await the barrier first: a recorded batch cannot be rerun if stale
            waits.run(barrier::await);
            return queryLatest(only, sql, parameterSets, readOnly);
        }
        ReadBarrier.Confirmation confirmation = waits.call(barrier::begin);
        List<SqlResult> results;
        try {
            results = queryLatest(only, sql, parameterSets, readOnly);
        } catch (SqlFailure failure) {
            // An error such as "no such table" also reveals the state of the database.
            if (failure.kind() == SqlFailure.Kind.CANCELLED || waits.call(confirmation::await)) {
                throw failure;
            }
            return queryLatest(only, sql, parameterSets, readOnly);
        }
        boolean confirmed = false;
        try {
            confirmed = waits.call(confirmation::await);
        } finally {
            if (!confirmed && results != null) {
                results.forEach(SessionReads::closeUnread);
            }
        }
        return confirmed ? results : queryLatest(only, sql, parameterSets, readOnly);
    }

    private static void closeUnread(SqlResult result) {
        SqlRows rows = result.rows();
        if (rows != null && rows.unread() != null) {
            rows.unread().close();
        }
    }

    /** Runs a query on the state that this member has applied, without a barrier. Returns null for other statements. */
    private @Nullable List<SqlResult> queryLatest(
            TransactionTranscript only, String sql, List<List<SqlValue>> parameterSets, boolean readOnly)
            throws SqlFailure {
        ReadConnection<SqlReader> taken = borrowLatest(only, false);
        UnreadRows rest = null;
        boolean kept = false;
        try {
            StatementTraits traits = taken.reader().traits(sql);
            if (roleOf(traits, readOnly) == StatementTraits.Role.NOTHING) {
                return List.of(result(only, null));
            }
            if (traits.role() != StatementTraits.Role.QUERY) {
                return null;
            }
            if (parameterSets.size() != 1) {
                return executeAndRecord(only, taken.reader(), sql, traits, parameterSets);
            }
            only.admit(taken.reader(), traits);
            SqlRows rows = taken.reader().query(traits, parameterSets.get(0), millis.getAsLong());
            rest = rows == null ? null : rows.unread();
            if (rest != null) {
                rest.whenClosed(readers.keep(taken));
                kept = true;
            }
            return List.of(result(only, rows));
        } finally {
            if (kept) {
                activate(null);
            } else {
                if (rest != null) {
                    rest.close();
                }
                release(taken);
            }
        }
    }

    private static SqlResult result(TransactionTranscript current, @Nullable SqlRows rows) {
        return new SqlResult(rows, 0, current.sessionState().lastRowid());
    }

    /** Reads the next page of a streamed result. */
    List<@Nullable Object[]> fetch(UnreadRows rows, int rowsMax, long bytesMax) throws SqlFailure {
        SqlReader before = activate(rows.reader());
        try {
            return rows.reader().onSafeStack(rows.sql(), () -> rows.read(rowsMax, bytesMax));
        } finally {
            activate(before);
        }
    }

    private ReadConnection<SqlReader> borrow(TransactionTranscript current, boolean replayable) throws SqlFailure {
        waits.run(barrier::await);
        return borrowLatest(current, replayable);
    }

    private ReadConnection<SqlReader> borrowLatest(TransactionTranscript current, boolean replayable)
            throws SqlFailure {
        ReadConnection<SqlReader> taken = readers.borrow(abort, replayable);
        taken.reader().lendTo(current.random(), current.sessionState());
        taken.reader().setDataVersion(current.ownCommits());
        taken.reader().limits().setAccount(account);
        activate(taken.reader());
        return taken;
    }

    private void release(ReadConnection<SqlReader> taken) {
        activate(null);
        readers.release(taken);
    }

    /**
     * Sets the read connection whose query {@link #cancel} interrupts (null for none), and returns the previous one.
     * Clear it before returning the connection to the pool, so that a cancel cannot hit another session's query.
     */
    private @Nullable SqlReader activate(@Nullable SqlReader reader) {
        synchronized (cancelLock) {
            SqlReader before = activeReader;
            activeReader = reader;
            return before;
        }
    }

    /** Interrupts the query that another thread is running, if there is one. */
    void cancel() {
        synchronized (cancelLock) {
            if (activeReader != null) {
                activeReader.interrupt();
            }
        }
    }
}
