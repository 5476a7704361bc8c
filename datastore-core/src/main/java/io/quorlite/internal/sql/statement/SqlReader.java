package io.quorlite.internal.sql.statement;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.ChangeCounter;
import io.quorlite.internal.sql.common.OwnCommits;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementDemand;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.common.TransactionRandom;
import io.quorlite.internal.sql.function.CollationGuard;
import io.quorlite.internal.sql.function.DeterministicContext;
import io.quorlite.internal.sql.function.NativeSearch;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.function.SqlFunctions;
import io.quorlite.internal.sql.function.TimeFunction;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Request;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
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

    private final SQLiteConnection connection;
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
    private long state = ChangeCounter.UNKNOWN; // the data version of the open read transaction, if it can be reused
    private long sequence;
    private TransactionRandom random = new TransactionRandom(() -> 0); // replaced before a client's statement runs
    private SessionState sessionState = new SessionState(0, 0);
    private boolean running; // guarded by context
    private long cancelledChecks; // guarded by context
    private volatile boolean
            interruptRequested; // whether to interrupt the running query; written while synchronized on context

    public SqlReader(SQLiteConnection connection, SqlExtensions extensions) throws SQLException {
        this.connection = connection;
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
        context.setLimits(limits, () -> interruptRequested);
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
            limits.begin(StatementDemand.NONE);
            try {
                return classifier.traits(sql);
            } finally {
                limits.end();
            }
        } catch (SqlFailure e) {
            throw Objects.requireNonNullElse(limits.explain(new SqliteError(e.code(), e.getMessage())), e);
        } catch (SQLException e) {
            throw failure(SqliteError.of(e));
        }
    }

    @Override
    public boolean admit(StatementTraits traits, Request.Dates client, boolean finalized) throws SqlFailure {
        if (client == Request.Dates.NONE) {
            return false; // such a client may read any database, and ignores its form
        }
        requireTransaction();
        try {
            DatabaseDates.Form form = dates.formFor(client);
            dates.admit(client, form, finalized);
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
        LongSupplier numbers = random.ofNextStreamedQuery();
        List<UnreadRows> started = new ArrayList<>(1);
        try {
            run(traits, nowMillis, numbers, () -> {
                PreparedStatements.Open query = statements.open(traits.sql(), bound, limits.account());
                return query != null && started.add(new UnreadRows(this, traits, query, nowMillis, numbers));
            });
        } catch (SqlFailure e) {
            started.forEach(UnreadRows::close); // a query that was cut off may have produced a row
            throw e;
        }
        if (started.isEmpty()) {
            return null;
        }
        UnreadRows unread = started.get(0);
        List<@Nullable Object[]> first = unread.read(Integer.MAX_VALUE, FIRST_PAGE_BYTES);
        return new SqlRows(unread.columns(), first, unread.isAtEnd() ? null : unread);
    }

    /**
     * A piece of work on a query, such as starting it or reading rows, that {@link SqlReader#run} runs under the
     * resource limits.
     */
    interface Query<T> {
        T run() throws SQLException;
    }

    /**
     * Runs {@code query}, which starts an SQL query or reads its rows, under the memory and temporary file limits for
     * client statements. Another thread may {@link #interrupt} it.
     */
    <T> T run(StatementTraits traits, long nowMillis, LongSupplier numbers, Query<T> query) throws SqlFailure {
        requireTransaction();
        context.setForQuery(nowMillis, numbers);
        setRunning(true);
        try {
            limits.begin(traits.demand());
            try {
                return query.run();
            } finally {
                limits.end();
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
        RowSink.Buffer resultRows = new RowSink.Buffer(limits.account());
        run(traits, nowMillis, random.ofQuery(ordinal), () -> {
            statements.run(traits.sql(), bound, resultRows);
            return true;
        });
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
     * Returns how often this method was called since the running query's cancellation. May be called from any thread.
     */
    long checkCancelled() {
        synchronized (context) {
            return interruptRequested ? ++cancelledChecks : 0;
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
