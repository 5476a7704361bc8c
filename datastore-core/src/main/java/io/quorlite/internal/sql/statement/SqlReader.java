package io.quorlite.internal.sql.statement;

import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.ChangeCounter;
import io.quorlite.internal.sql.common.OwnCommits;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementAllowance;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.common.TransactionRandom;
import io.quorlite.internal.sql.function.CollationGuard;
import io.quorlite.internal.sql.function.DeterministicContext;
import io.quorlite.internal.sql.function.NativeSearch;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.function.SqlFunctions;
import io.quorlite.internal.sql.function.TimeFunction;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;

/**
 * A read-only connection to a database, used by one client at a time. Not thread-safe, except for {@link #interrupt}.
 */
public final class SqlReader implements StatementExecutor, AutoCloseable {
    /**
     * The bytes of result rows that are read as soon as a query starts. Most results are smaller than this, so their
     * connection can return to the pool immediately.
     */
    private static final long FIRST_PAGE_BYTES = 1 << 20;

    /** The number of checks after which a cancelled query is interrupted, together with the other open cursors. */
    private static final int INTERRUPT_AFTER_CHECKS = 2;

    private final SQLiteConnection connection;
    private final SqlExtensions extensions;
    private final DeterministicContext context = new DeterministicContext();
    private final SqlFunctions functions;
    private final StatementClassifier classifier;
    private final PreparedStatements statements;
    private final DatabaseDates dates;
    private final PreparedStatement takeSnapshot;
    private final StackGuard stack;
    private final StatementLimits limits;
    private final PreparedStatement begin;
    private final PreparedStatement rollback;
    private boolean begun;
    private boolean replayable;
    private int openCursors;
    private long state = ChangeCounter.UNKNOWN; // the data version of the open read transaction, if it can be reused
    private long sequence;
    private TransactionRandom random = new TransactionRandom(() -> 0); // replaced before a client's statement runs
    private SessionState sessionState = new SessionState(0, 0);
    private boolean running; // guarded by context
    private long cancelledChecks; // guarded by context
    private volatile boolean
            interruptRequested; // whether to interrupt the running query; written while synchronized on context
    private final BooleanSupplier cancelled = () -> interruptRequested;

    public SqlReader(SQLiteConnection connection, SqlExtensions extensions) throws SQLException {
        this.connection = connection;
        this.extensions = extensions;
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, StatementLimits.VALUE_BYTES_MAX);
        SqlWriter.configure(connection);
        functions = SqlFunctions.withNativeTime(connection, context);
        if (extensions.names().stream().anyMatch(TimeFunction::includes)) {
            functions.replaceTime(connection); // so that an overridden name resolves as on the write connection
        }
        if (extensions.names().stream().anyMatch(NativeSearch::includes)) {
            functions.replaceSearch(connection); // later, the replacement would override the application's function
        }
        limits = new StatementLimits(connection);
        CollationGuard collations = new CollationGuard(connection, limits);
        extensions.register(connection, collations);
        // Override these two functions to return the client session's values. The session's writes ran on the write
        // connection, so this connection's own values would be wrong.
        functions.replace(connection, "last_insert_rowid", () -> sessionState.lastRowid());
        functions.replace(connection, "changes", () -> sessionState.changes());
        ReservedNames.createViews(connection);
        // Cancel with a progress handler, because sqlite3_interrupt would also abort the client's other open cursors.
        ProgressHandler.setHandler(connection, SqlWriter.PROGRESS_INSTRUCTIONS, new ProgressHandler() {
            @Override
            protected int progress() {
                return interruptRequested ? 1 : 0;
            }
        });
        classifier = new StatementClassifier(connection);
        statements = new PreparedStatements(connection, collations);
        dates = new DatabaseDates(connection);
        takeSnapshot = connection.prepareStatement("SELECT 1 FROM sqlite_schema LIMIT 0");
        stack = new StackGuard(connection);
        context.setLimits(limits, cancelled);
        begin = connection.prepareStatement("BEGIN");
        rollback = connection.prepareStatement("ROLLBACK");
    }

    /** Classifies a statement, for example as a query or a write. The result is cached until the schema changes. */
    @Override
    public StatementTraits traits(String sql) throws SqlFailure {
        return classifier.isCached(sql) ? classifier.traits(sql) : onSafeStack(sql, () -> classify(sql));
    }

    /**
     * Classifies a statement by preparing it. Enforces the memory limits of client statements while doing so, because
     * preparing alone can take a lot of memory.
     */
    private StatementTraits classify(String sql) throws SqlFailure {
        requireTransaction();
        replaceSearchIf(() -> NativeSearch.mayBeSlow(sql));
        try {
            limits.begin(StatementAllowance.unreserved());
            try {
                return classifier.traits(sql);
            } finally {
                limits.end();
            }
        } catch (SqlFailure e) {
            throw Objects.requireNonNullElse(limits.explain(new SqliteError(e.code(), e.getMessage())), e);
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
    }

    @Override
    public boolean admit(StatementTraits traits, Request.Dates client, boolean finalized) throws SqlFailure {
        if (client == Request.Dates.NONE || client == Request.Dates.OLD_DRIVER) {
            return false; // these clients may read any database, and ignore its form
        }
        requireTransaction();
        try {
            DatabaseDates.Form form = dates.formFor(client);
            dates.admit(client, form, false, finalized);
            return form == DatabaseDates.Form.UTC;
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
    }

    public StatementLimits limits() {
        return limits;
    }

    /** Runs a task that prepares or runs {@code sql} on a stack that is large enough for it. */
    public <T> T onSafeStack(String sql, LargeStack.Task<T, SqlFailure> task) throws SqlFailure {
        return LargeStack.isCurrent() || stack.isShallow(sql) ? task.run() : LargeStack.call(task);
    }

    /**
     * Sets the state of the client session that borrows this connection.
     *
     * @param transactionRandom the random numbers of the session's transaction
     * @param restoredState the session's values of {@code last_insert_rowid()} and {@code changes()}
     */
    public void lendTo(TransactionRandom transactionRandom, SessionState restoredState) {
        random = transactionRandom;
        sessionState = restoredState;
        context.setTotalChanges(restoredState.totalChanges());
    }

    /**
     * Starts a read transaction on the latest committed state. Reuses the open one if nothing has changed, because
     * starting a transaction costs several times as much as looking up a row.
     */
    void beginRead(ChangeCounter changes, Lock gate, LongSupplier committedSequence) throws SqlFailure {
        if (state != ChangeCounter.UNKNOWN
                && state == changes.dataVersion()
                && (stack.isCurrent() || LargeStack.isCurrent())) {
            return;
        }
        end();
        long stateBefore = changes.dataVersion();
        long schemaBefore = changes.schemaVersion();
        gate.lock();
        try {
            step(begin);
            begun = true;
            if (LargeStack.isCurrent()) {
                stack.invalidate();
            } else {
                stack.refresh();
            }
            step(takeSnapshot); // SQLite takes the snapshot at the first read
            sequence = committedSequence.getAsLong();
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        } finally {
            gate.unlock();
        }
        state = changes.dataVersion() == stateBefore ? stateBefore : ChangeCounter.UNKNOWN;
        long schema = changes.schemaVersion() == schemaBefore ? schemaBefore : ChangeCounter.UNKNOWN;
        if (statements.setSchemaVersion(schema)) {
            classifier.schemaChanged();
            dates.schemaChanged();
            LargeStack.run(this::replaceFunctions);
        }
    }

    /**
     * Makes the results of this connection repeatable on the write connection. Call it before the first
     * {@link #beginRead}.
     */
    void makeReplayable() {
        replayable = true;
    }

    boolean isReplayable() {
        return replayable;
    }

    /** Replaces SQLite's faster functions if a replay or the schema needs that. */
    private void replaceFunctions() throws SqlFailure {
        try {
            if (replayable) {
                functions.replaceTime(connection);
            }
            for (SchemaObject object : SchemaObject.readAll(connection)) {
                // A read connection runs no trigger.
                replaceSearchIf(() -> !object.is("trigger") && NativeSearch.mayBeSlow(object.sql()));
                if (!replayable
                        && (object.is("table") || object.is("index"))
                        && TimeFunction.isCalledBy(object.sql(), object.is("index"))) {
                    functions.replaceTime(connection);
                }
            }
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
    }

    private void replaceSearchIf(BooleanSupplier mayBeSlow) throws SqlFailure {
        if (functions.hasNativeSearch() && mayBeSlow.getAsBoolean()) {
            try {
                functions.replaceSearch(connection);
            } catch (SQLException e) {
                throw SqliteError.of(e).failure();
            }
            statements.invalidate();
        }
    }

    /** Returns whether SQLite can still use an index for {@code LIKE} and {@code GLOB}. */
    boolean hasNativePatterns() {
        return functions.hasNativePatterns();
    }

    private List<SqlValue> bindable(StatementTraits traits, List<SqlValue> parameters) throws SqlFailure {
        replaceSearchIf(() -> NativeSearch.mayBeSlow(traits.sql(), parameters));
        return statements.bindable(traits, parameters);
    }

    /** Returns the sequence number of the last commit group visible in the current read transaction. */
    public long sequence() {
        return sequence;
    }

    /** Sets {@code PRAGMA data_version} for the session that has borrowed this connection. */
    public void setDataVersion(OwnCommits own) {
        context.setDataVersion(own.dataVersion(sequence));
    }

    /** Ends the read transaction, unless it is still current and the next client can reuse it. */
    void endReadIfOutdated(ChangeCounter changes) throws SqlFailure {
        if (state == ChangeCounter.UNKNOWN || state != changes.dataVersion()) {
            end();
        }
    }

    private void end() throws SqlFailure {
        state = ChangeCounter.UNKNOWN;
        if (!begun) {
            return;
        }
        begun = false;
        try {
            step(rollback);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) { // any other error means that no transaction was open
                throw error.failure();
            }
        }
    }

    /**
     * Runs a statement that returns no rows. Bypasses sqlite-jdbc's execute, which would run an extra empty transaction
     * afterwards.
     */
    private static void step(PreparedStatement statement) throws SQLException {
        ((CoreStatement) statement).pointer.safeRunConsume((db, pointer) -> {
            int code = db.step(pointer);
            db.reset(pointer);
            if (code != Codes.SQLITE_DONE) {
                db.throwex(code);
            }
        });
    }

    public Description describe(String sql) throws SqlFailure {
        return onSafeStack(sql, () -> statements.describe(traits(sql)));
    }

    /**
     * Starts a query and reads its first page of rows.
     *
     * @return the rows, or null if the statement has no result set
     */
    public @Nullable SqlRows query(StatementTraits traits, List<SqlValue> parameters, long nowMillis)
            throws SqlFailure {
        return onSafeStack(traits.sql(), () -> Optional.ofNullable(beginQuery(traits, parameters, nowMillis)))
                .orElse(null);
    }

    private @Nullable SqlRows beginQuery(StatementTraits traits, List<SqlValue> parameters, long nowMillis)
            throws SqlFailure {
        List<SqlValue> bound = bindable(traits, parameters);
        StatementAllowance allowance = new StatementAllowance(traits.demand(), bound, openCursors);
        openCursors++;
        UnreadRows unread = new UnreadRows(this, traits, bound, allowance, nowMillis, random.ofNextStreamedQuery());
        List<@Nullable Object[]> first = unread.read(Integer.MAX_VALUE, FIRST_PAGE_BYTES);
        List<Column> columns = unread.columns();
        return columns == null ? null : new SqlRows(columns, first, unread.isAtEnd() ? null : unread);
    }

    /** Starts a query within {@link #run}. Returns null if the statement has no result set. */
    PreparedStatements.@Nullable Open open(String sql, List<SqlValue> parameters) throws SQLException {
        return statements.open(sql, parameters, limits.account());
    }

    /** Notes that an {@link UnreadRows} of this connection was closed. */
    void cursorClosed() {
        openCursors--;
    }

    /** Sets the time and the random numbers that the running query sees. */
    void setContext(long nowMillis, LongSupplier numbers) {
        context.setForQuery(nowMillis, numbers);
    }

    /**
     * A piece of work on a query, such as starting it or reading rows, that {@link SqlReader#run} runs under the
     * resource limits. After an {@link SQLException}, it must be able to start over.
     */
    interface Query<T> {
        T run() throws SQLException, SqlFailure;
    }

    /**
     * Runs {@code query}, which starts an SQL query or reads its rows, under the memory and temporary file limits for
     * client statements. Runs it again while {@code allowance} can rise. Another thread may {@link #interrupt} it.
     */
    <T> T run(StatementAllowance allowance, Query<T> query) throws SqlFailure {
        requireTransaction();
        setRunning(true);
        try {
            long usedBytes = limits.account().usedBytes();
            while (true) {
                allowance.reserve(cancelled);
                limits.begin(allowance);
                try {
                    return query.run();
                } catch (SQLException e) {
                    if (!allowance.raise(SqliteError.of(e))) {
                        throw e;
                    }
                } finally {
                    limits.end();
                }
                limits.account().settle(usedBytes);
                if (interruptRequested) {
                    throw SqlFailure.cancelled();
                }
                if (allowance.replacesPatterns()) {
                    functions.replacePatterns(connection, extensions.names(), false);
                    statements.invalidate();
                }
            }
        } catch (SessionMemory.LimitException e) {
            throw e.failure();
        } catch (SQLException e) {
            state = ChangeCounter.UNKNOWN;
            begun &= !SqliteError.of(e).isMachineSpecific()
                    || isInTransaction(); // a machine-specific error, such as an I/O error, may end the transaction
            throw failure(SqliteError.of(e));
        } finally {
            setRunning(false);
        }
    }

    /**
     * Runs a query or savepoint statement, and buffers its whole result.
     *
     * @param ordinal the statement's position in its transaction
     */
    @Override
    public SqlResult execute(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SqlFailure {
        return onSafeStack(traits.sql(), () -> readBuffered(traits, parameters, nowMillis, ordinal));
    }

    private SqlResult readBuffered(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SqlFailure {
        List<SqlValue> bound = bindable(traits, parameters);
        if (traits.role() == StatementTraits.Role.SAVEPOINT) {
            state = ChangeCounter.UNKNOWN; // another client must not reuse a transaction with this client's savepoint
        }
        RowSink.Buffer resultRows;
        try (StatementAllowance allowance = new StatementAllowance(traits.demand(), bound, openCursors)) {
            resultRows = run(allowance, () -> {
                setContext(nowMillis, random.ofQuery(ordinal));
                RowSink.Buffer rows = new RowSink.Buffer(limits.account());
                statements.run(traits.sql(), bound, rows);
                return rows;
            });
        }
        if (resultRows.isTooLarge()) {
            throw RowSink.Buffer.tooLarge();
        }
        return new SqlResult(resultRows.rows(), 0, sessionState.lastRowid());
    }

    /** Returns whether SQLite still has a transaction open. */
    private boolean isInTransaction() {
        try {
            step(begin);
            step(rollback);
            return false;
        } catch (SQLException e) {
            return true;
        }
    }

    /**
     * Throws if SQLite has ended the read transaction. A statement would then take a new snapshot, which might include
     * a commit that is not replicated yet.
     */
    private void requireTransaction() throws SqlFailure {
        if (!begun) {
            throw SqlFailure.conflict("an earlier error ended the read transaction; retry it");
        }
    }

    private SqlFailure failure(SqliteError error) {
        SqlFailure limit = limits.explain(error);
        return limit != null ? limit : error.isInterrupt() ? SqlFailure.cancelled() : error.failure();
    }

    private void setRunning(boolean now) {
        synchronized (context) {
            running = now;
            cancelledChecks = 0;
            interruptRequested = false;
        }
    }

    /**
     * Returns how often this method was called since the running query's cancellation. Interrupts a query whose rows
     * are slow, because SQLite calls the progress handler only after thousands of rows. May be called from any thread.
     */
    long checkCancelled() {
        synchronized (context) {
            if (interruptRequested && ++cancelledChecks >= INTERRUPT_AFTER_CHECKS) {
                try {
                    connection.getDatabase().interrupt();
                } catch (SQLException e) {
                    // Safe to ignore: the next check retries, and a query that keeps running is reported as hung.
                }
            }
            return cancelledChecks;
        }
    }

    /** Interrupts the running query, if any, without affecting other open cursors. May be called from any thread. */
    public void interrupt() {
        synchronized (context) {
            interruptRequested = running;
        }
    }

    @Override
    public void close() throws SQLException {
        statements.clear();
        functions.close();
    }
}
