package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementExecutor;
import io.quorlite.internal.sql.statement.StatementTraits;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import io.quorlite.internal.sql.statement.StatementTraits.Rowid;
import io.quorlite.jdbc.session.Description;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client's transaction as it runs on the leader's SQLite write connection. It records its write statements for two
 * purposes: followers apply them, and the leader replays them if the SQLite transaction that it shares with the rest of
 * its commit group (a batch of SQL transactions) is rolled back. Not thread-safe.
 */
public final class LeaderTransaction implements StatementExecutor {
    static final int STATEMENTS_MAX = 100_000;
    public static final long BYTES_MAX = 8 << 20;

    /**
     * An internal SAVEPOINT statement, run only for its side effect: virtual tables such as FTS5 write their buffered
     * rows at each savepoint. It needs no RELEASE, because releasing the enclosing savepoint of the client's
     * transaction releases it too.
     */
    private static final SqlStatement FLUSH =
            new SqlStatement("SAVEPOINT " + CommitGroupTable.NAME + "_flush", 0, false, 0, null, 0, List.of());

    private final SqlWriter writer;
    private final OpenCommitGroup group;
    private final long seed;
    private final List<SqlStatement> recorded = new ArrayList<>();
    private final Set<String> texts = new HashSet<>(); // distinct SQL strings; the log entry stores each once
    private TransactionRun run;
    private long hash;
    private SessionState sessionState;
    private long bytes;
    private boolean changed;
    private boolean changedSchema;
    private boolean rolledBack;
    private boolean wroteVirtualTable;

    LeaderTransaction(SqlWriter writer, OpenCommitGroup group, long seed, SessionState sessionState)
            throws SQLException {
        this.writer = writer;
        this.group = group;
        this.seed = seed;
        this.sessionState = sessionState;
        this.run = TransactionRun.begin(writer, group.hash(), seed, group.timeMillis(), recorded);
        this.hash = run.hash();
    }

    @Override
    public StatementTraits traits(String sql) throws SqlFailure {
        return writer.traits(sql);
    }

    /** Returns the values of {@code last_insert_rowid()} and {@code changes()} for the session's next statement. */
    SessionState sessionState() {
        return sessionState;
    }

    /** Returns whether a constraint with {@code OR ROLLBACK} has rolled back this transaction. */
    boolean isRolledBack() {
        return rolledBack;
    }

    /** Returns whether the transaction has changes to replicate. */
    boolean hasChanged() {
        return changed;
    }

    /**
     * Returns whether the transaction may have changed the schema, so that a rollback invalidates cached statements.
     */
    boolean hasChangedSchema() {
        return changedSchema;
    }

    /** Returns whether a virtual table may have buffered rows, which any later statement can make it write. */
    boolean hasWrittenVirtualTable() {
        return wroteVirtualTable;
    }

    SqlTransaction recorded() {
        return new SqlTransaction(seed, recorded);
    }

    /** Returns the approximate size of the transaction in the log entry. */
    long bytes() {
        return bytes;
    }

    /** Returns the cumulative hash of all statement results up to and including this transaction's last statement. */
    long hash() {
        return hash;
    }

    /**
     * Reruns this transaction's recorded write statements after an SQLite rollback has undone them, and checks that the
     * result hash is the same as before.
     */
    void replay() throws SQLException {
        run = TransactionRun.begin(writer, group.hash(), seed, group.timeMillis(), recorded);
        group.requireSame(run.hash(), hash);
    }

    Description describe(String sql) throws SqlFailure {
        return writer.describe(sql);
    }

    /**
     * Runs a statement, and records it for replication if it writes.
     *
     * @throws SqlFailure if the statement fails; the transaction continues without it unless {@link #isRolledBack} is true
     */
    @Override
    public SqlResult execute(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SqlFailure {
        if (rolledBack) {
            throw SqlFailure.ended(); // its savepoint is gone, so a statement could not be rolled back
        }
        if (traits.role() == Role.ANALYZE_ALL) {
            return analyzeAll(nowMillis, ordinal);
        }
        writer.requireParameters(traits, parameters);
        try {
            return traits.isReplicated()
                    ? change(traits, parameters, nowMillis)
                    : query(traits, parameters, nowMillis, ordinal);
        } catch (SQLException e) {
            throw rebuildAfter(SqliteError.of(e));
        } catch (SessionMemory.LimitException e) {
            if (traits.isReplicated()) {
                group.rebuild();
            }
            throw writer.isDiscarding() ? SqlFailure.cancelled() : e.failure();
        }
    }

    /**
     * Recovers from a failed statement, which may have rolled back the whole SQLite transaction: replays the commit
     * group (a batch of SQL transactions) without that statement. Returns the failure to report to the client.
     */
    private SqlFailure rebuildAfter(SqliteError error) {
        SqlFailure limit = writer.limits().explain(error);
        group.rebuild();
        // If the commit group is being discarded, the rebuild was skipped, and SQLite may have no open transaction.
        // Report a cancellation, because a further statement would be autocommitted.
        if (limit != null && !writer.isDiscarding()) {
            return limit;
        }
        return error.isInterrupt() || writer.isDiscarding() ? SqlFailure.cancelled() : error.failure();
    }

    /**
     * Makes virtual tables, such as full-text indexes, write their buffered rows, as the last statement of this
     * transaction. They would otherwise write during a later transaction of the same commit group (a batch of SQL
     * transactions) or during its commit, where an error would affect other clients too. The statement is replicated,
     * so all members write at the same point.
     *
     * @throws SqlFailure if a virtual table cannot write; the caller must roll this transaction back
     */
    void flush() throws SqlFailure {
        if (!wroteVirtualTable || !changed) {
            return;
        }
        SqliteError error;
        try {
            error = run(FLUSH, RowSink.DISCARD, StatementLimits.VALUE_BYTES_MAX).error();
        } catch (SQLException e) {
            error = SqliteError.of(e);
        }
        if (error != null) {
            throw rebuildAfter(error);
        }
        recorded.add(FLUSH);
        hash = run.hash();
        bytes += FLUSH.bytes() + SqlStatement.textBytes(FLUSH.text());
    }

    private SqlResult analyzeAll(long nowMillis, int ordinal) throws SqlFailure {
        for (String table : writer.tables()) {
            execute(writer.traits("ANALYZE main." + table), List.of(), nowMillis, ordinal);
        }
        return new SqlResult(null, 0, sessionState.lastRowid());
    }

    private SqlResult query(StatementTraits traits, List<SqlValue> parameters, long nowMillis, int ordinal)
            throws SQLException, SqlFailure {
        writer.restoreSessionState(traits.readsSessionState() ? sessionState : null);
        writer.context().setForQuery(nowMillis, SeededRandom.ofQuery(seed, ordinal));
        RowSink.Buffer resultRows = new RowSink.Buffer(writer.limits().account());
        writer.limits().begin(traits.valueBytesMax());
        writer.setInterruptible(true);
        try {
            writer.run(traits.sql(), parameters, resultRows);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) {
                throw e;
            }
            throw Objects.requireNonNullElseGet(writer.limits().explain(error), error::failure);
        } finally {
            writer.setInterruptible(false);
            writer.limits().end();
        }
        if (resultRows.isTooLarge()) {
            throw RowSink.Buffer.tooLarge();
        }
        return new SqlResult(resultRows.rows(), 0, sessionState.lastRowid());
    }

    private SqlResult change(StatementTraits traits, List<SqlValue> parameters, long nowMillis)
            throws SQLException, SqlFailure {
        if (traits.defersConstraints() && !group.makeExclusive()) {
            throw new SqlFailure(
                    SqlFailure.Kind.ALONE,
                    "a transaction with deferred constraints needs its own commit group: it"
                            + " cannot be batched with other transactions");
        }
        if (traits.rowid() == Rowid.DEPENDS) {
            // only on the leader, which reports last_insert_rowid() after the statement; followers do not read it
            writer.restoreSessionState(sessionState);
        }
        long delayMillis = nowMillis - group.timeMillis();
        SessionState restoredState = traits.readsSessionState() ? sessionState : null;
        SqlStatement statement = new SqlStatement(
                traits.sql(),
                delayMillis,
                traits.countsChanges(),
                traits.clockFreeFunctions(),
                restoredState,
                0,
                parameters);
        long cost = cost(statement);
        RowSink.Buffer resultRows = new RowSink.Buffer(writer.limits().account());
        TransactionRun.Outcome ended = run(statement, resultRows, traits.valueBytesMax());
        SqliteError error = ended.error();
        SqlFailure limit = error == null ? null : writer.limits().explain(error);
        if (limit != null) {
            // undo the statement, and do not replicate it: followers have no resource limits and would not fail
            group.rebuild();
            throw writer.isDiscarding() ? SqlFailure.cancelled() : limit;
        }
        if (error != null && ended.undidAll()) {
            rolledBack = true;
            sessionState =
                    new SessionState(sessionState.lastRowid(), traits.countsChanges() ? 0 : sessionState.changes());
            group.rebuild();
            throw error.failure();
        }
        SessionState after = traits.countsChanges() ? after(traits, ended) : sessionState;
        rejectIfUnsafe(resultRows, after);
        record(traits, statement, error, cost);
        sessionState = after;
        if (error != null) {
            throw error.failure();
        }
        return new SqlResult(resultRows.rows(), ended.changes(), sessionState.lastRowid());
    }

    /** Returns how many bytes a statement adds to the log entry. Throws if the transaction would exceed its limits. */
    private long cost(SqlStatement statement) throws SqlFailure {
        long cost =
                statement.bytes() + (texts.contains(statement.text()) ? 0 : SqlStatement.textBytes(statement.text()));
        if (bytes + cost > BYTES_MAX || recorded.size() >= STATEMENTS_MAX) {
            throw new SqlFailure(
                    SqlFailure.Kind.TOO_LARGE,
                    "the transaction exceeds the limit of " + STATEMENTS_MAX + " write statements or " + BYTES_MAX
                            + " bytes, including parameters; commit more often, or use smaller batches");
        }
        return cost;
    }

    private TransactionRun.Outcome run(SqlStatement statement, RowSink resultRows, int valueBytesMax)
            throws SQLException {
        writer.limits().begin(valueBytesMax);
        writer.setInterruptible(true);
        try {
            return run.run(statement, resultRows);
        } finally {
            writer.setInterruptible(false);
            writer.limits().end();
        }
    }

    private SessionState after(StatementTraits traits, TransactionRun.Outcome ended) throws SQLException {
        boolean sameRowid = traits.rowid() == Rowid.STAYS || ended.changes() == 0;
        return new SessionState(sameRowid ? sessionState.lastRowid() : writer.lastRowid(), ended.changes());
    }

    /**
     * Rolls back and rejects the last statement if its result is too large, or if it inserted the largest possible
     * rowid. After that rowid, SQLite would choose random rowids, which would differ between members.
     */
    private void rejectIfUnsafe(RowSink.Buffer resultRows, SessionState after) throws SQLException, SqlFailure {
        boolean reachedMaxRowid = after.lastRowid() == Long.MAX_VALUE && sessionState.lastRowid() != Long.MAX_VALUE;
        if (reachedMaxRowid || resultRows.isTooLarge()) {
            // replay the whole commit group, because ROLLBACK TO would not undo PRAGMA defer_foreign_keys
            group.rebuild();
            throw reachedMaxRowid
                    ? SqlFailure.refused(
                            "cannot insert a row with the maximum rowid (9223372036854775807): SQLite would then"
                                    + " choose random rowids, which would differ between members")
                    : RowSink.Buffer.tooLarge();
        }
    }

    private void record(StatementTraits traits, SqlStatement statement, @Nullable SqliteError error, long cost) {
        recorded.add(error == null ? statement : statement.failedWith(error.code()));
        hash = run.hash();
        bytes += cost;
        texts.add(statement.text());
        wroteVirtualTable |= traits.writesVirtualTable();
        changed |= traits.role() == Role.WRITE && (error == null || traits.mayFailHalfway());
        if (traits.changesSchema() || traits.role() == Role.SAVEPOINT) { // ROLLBACK TO may have undone a schema change
            writer.schemaChanged();
            changedSchema = true;
        }
    }
}
