package io.quorlite.sql;

import io.quorlite.command.SqlStatement.Memory;
import io.quorlite.command.SqlValue;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.LargeStack;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;

/** A connection that reads a database, for one client at a time. Not thread-safe, but for {@link #interrupt}. */
final class SqlReader implements Transcript.Answering, AutoCloseable {
    /** What is read of an answer at once; most have less, and their connection is free then. */
    private static final long FIRST_BYTES = 1 << 20;

    private final SQLiteConnection connection;
    private final Circumstances circumstances = new Circumstances();
    private final SqlFunctions functions;
    private final StatementClassifier classifier;
    private final PreparedStatements statements;
    private final RoundTable position;
    private final StackGuard stack;
    private final StatementLimits limits;
    private final PreparedStatement begin;
    private final PreparedStatement rollback;
    private boolean begun;
    private long state = Changes.UNKNOWN; // that it sees, if it may go on with that
    private long sequence;
    private long seed;
    private Memory memory = new Memory(0, 0);
    private boolean running; // guarded by circumstances
    private volatile boolean unwanted; // what runs; written under the same

    SqlReader(SQLiteConnection connection) throws SQLException {
        this.connection = connection;
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
        connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, SqlWriter.VALUE_BYTES_MAX);
        SqlWriter.settle(connection);
        functions = SqlFunctions.on(connection, circumstances);
        // This connection changes nothing, and its client asks for what it changed elsewhere.
        Function.create(connection, "last_insert_rowid", new SqlFunction(call -> memory.lastRowid()), 0, 0);
        Function.create(connection, "changes", new SqlFunction(call -> memory.changes()), 0, 0);
        OwnNames.hide(connection);
        // SQLite's own interrupt ends all that has begun, results that are not read to their end, too.
        ProgressHandler.setHandler(connection, SqlWriter.INSTRUCTIONS_BETWEEN_LOOKS, new ProgressHandler() {
            @Override
            protected int progress() {
                return unwanted ? 1 : 0;
            }
        });
        classifier = new StatementClassifier(connection);
        statements = new PreparedStatements(connection);
        position = new RoundTable(connection);
        stack = new StackGuard(connection);
        limits = new StatementLimits(connection);
        circumstances.limitBy(limits);
        begin = connection.prepareStatement("BEGIN");
        rollback = connection.prepareStatement("ROLLBACK");
    }

    /** What it says of queries stays true; whatever else it says here depends on a schema that may change. */
    @Override
    public StatementTraits traits(String sql) throws SqlFailure {
        return classifier.isKnown(sql) ? classifier.traits(sql) : onSafeStack(sql, () -> classify(sql));
    }

    /** Preparing a statement can take much memory, too. */
    private StatementTraits classify(String sql) throws SqlFailure {
        try {
            limits.begin(SqlWriter.VALUE_BYTES_MAX);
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

    StatementLimits limits() {
        return limits;
    }

    /** Runs a task that prepares or runs {@code sql} on a stack that is large enough for it. */
    <T> T onSafeStack(String sql, LargeStack.Task<T, SqlFailure> task) throws SqlFailure {
        return LargeStack.isCurrent() || stack.isShallow(sql) ? task.run() : LargeStack.call(task);
    }

    /**
     * Who asks from now on.
     *
     * @param transactionSeed of all chance in its transaction
     * @param remembered what {@code last_insert_rowid()} and {@code changes()} say
     */
    void lendTo(long transactionSeed, Memory remembered) {
        seed = transactionSeed;
        memory = remembered;
    }

    /**
     * Has all that follows see one state, the newest there is. Where that is the one it saw last, it goes on with it: to begin anew
     * costs SQLite several times what it takes to find a row.
     */
    void see(Changes changes) throws SqlFailure {
        if (state != Changes.UNKNOWN && state == changes.state() && (stack.isCurrent() || LargeStack.isCurrent())) {
            return;
        }
        end();
        long stateBefore = changes.state();
        long schemaBefore = changes.schema();
        try {
            step(begin);
            begun = true;
            if (LargeStack.isCurrent()) {
                stack.invalidate();
            } else {
                stack.refresh();
            }
            sequence = position.read().sequence(); // SQLite fixes the state when it is first asked for something
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
        state = changes.state() == stateBefore ? stateBefore : Changes.UNKNOWN;
        statements.see(changes.schema() == schemaBefore ? schemaBefore : Changes.UNKNOWN);
    }

    /** The round that came last in what it sees. */
    long sequence() {
        return sequence;
    }

    /** Its client is done. Lets go of what it sees, unless the next one may want the same. */
    void leave(Changes changes) throws SqlFailure {
        if (state == Changes.UNKNOWN || state != changes.state()) {
            end();
        }
    }

    private void end() throws SqlFailure {
        state = Changes.UNKNOWN;
        if (!begun) {
            return;
        }
        begun = false;
        try {
            step(rollback);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachines()) { // else there was nothing to end
                throw error.failure();
            }
        }
    }

    /** Runs one without rows. The driver would run an empty transaction after each. */
    private static void step(PreparedStatement statement) throws SQLException {
        ((CoreStatement) statement).pointer.safeRunConsume((db, pointer) -> {
            int code = db.step(pointer);
            db.reset(pointer);
            if (code != Codes.SQLITE_DONE) {
                db.throwex(code);
            }
        });
    }

    Description describe(String sql) throws SqlFailure {
        return onSafeStack(sql, () -> statements.describe(traits(sql)));
    }

    /**
     * Begins a query, and reads its first rows.
     *
     * @param ordinal of the question in its transaction
     * @return null where it gives no rows
     */
    @Nullable SqlRows query(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal) throws SqlFailure {
        return onSafeStack(traits.sql(), () -> Optional.ofNullable(beginQuery(traits, parameters, nowMillis, ordinal)))
                .orElse(null);
    }

    private @Nullable SqlRows beginQuery(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SqlFailure {
        statements.requireParameters(traits, parameters);
        SeededNumbers numbers = SeededNumbers.ofQuery(seed, ordinal);
        Optional<PreparedStatements.Open> query = run(
                traits,
                nowMillis,
                numbers,
                () -> Optional.ofNullable(statements.open(traits.sql(), parameters, limits.account()::charge)));
        if (query.isEmpty()) {
            return null;
        }
        UnreadRows unread = new UnreadRows(this, traits, query.get(), nowMillis, numbers);
        List<@Nullable Object[]> first = unread.read(Integer.MAX_VALUE, FIRST_BYTES);
        return new SqlRows(unread.columns(), first, unread.isAtEnd() ? null : unread);
    }

    /** Something that a query does. */
    interface Query<T> {
        T run() throws SQLException;
    }

    /** Does something that another thread may {@link #interrupt}. */
    <T> T run(StatementTraits traits, long nowMillis, SeededNumbers numbers, Query<T> query) throws SqlFailure {
        circumstances.ofQuery(nowMillis, numbers);
        setRunning(true);
        try {
            limits.begin(traits.valueBytesMax());
            try {
                return query.run();
            } finally {
                limits.end();
            }
        } catch (SessionMemory.LimitException e) {
            throw e.failure();
        } catch (SQLException e) {
            state = Changes.UNKNOWN; // SQLite may have ended the transaction
            throw failure(SqliteError.of(e));
        } finally {
            setRunning(false);
        }
    }

    /**
     * Runs a query, or what concerns a savepoint.
     *
     * @param ordinal of the question in its transaction
     */
    @Override
    public SqlResult execute(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SqlFailure {
        return onSafeStack(traits.sql(), () -> readWhole(traits, parameters, nowMillis, ordinal));
    }

    private SqlResult readWhole(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SqlFailure {
        statements.requireParameters(traits, parameters);
        if (traits.role() == StatementTraits.Role.SAVEPOINT) {
            state = Changes.UNKNOWN; // it is this client's alone
        }
        Answers.Kept answers = new Answers.Kept(limits.account());
        run(traits, nowMillis, SeededNumbers.ofQuery(seed, ordinal), () -> {
            statements.run(traits.sql(), parameters, answers);
            return true;
        });
        if (answers.isTooLarge()) {
            throw Answers.Kept.tooLarge();
        }
        return new SqlResult(answers.rows(), 0, memory.lastRowid());
    }

    private SqlFailure failure(SqliteError error) {
        SqlFailure limit = limits.explain(error);
        return limit != null ? limit : error.isInterrupt() ? SqlFailure.cancelled() : error.failure();
    }

    private void setRunning(boolean now) {
        synchronized (circumstances) {
            running = now;
            unwanted = false;
        }
    }

    /** Ends the query that runs, if one does, and no other. Any thread. */
    void interrupt() {
        synchronized (circumstances) {
            unwanted = running;
        }
    }

    @Override
    public void close() throws SQLException {
        statements.clear();
        functions.close();
    }
}
