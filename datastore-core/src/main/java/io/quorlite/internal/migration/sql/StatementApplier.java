package io.quorlite.internal.migration.sql;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.sql.common.ApplyPostponedException;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.StatementOutcome;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies a {@link CommitGroup} by executing its statements with the leader's times and random numbers. Stateless. */
public final class StatementApplier {
    /** The first keywords of statements that do not change the schema. */
    private static final Set<String> NON_SCHEMA_VERBS =
            Set.of("INSERT", "REPLACE", "UPDATE", "DELETE", "WITH", "SAVEPOINT", "RELEASE", "ROLLBACK");

    private StatementApplier() {}

    /**
     * Returns whether a commit group may change the schema, judging by each statement's first keyword. There are no
     * false negatives.
     */
    public static boolean mayChangeSchema(CommitGroup group) {
        return group.transactions().stream()
                .flatMap(transaction -> transaction.statements().stream())
                .map(statement -> SqlTokens.first(statement.text(), 1))
                .anyMatch(first -> first.isEmpty()
                        || !NON_SCHEMA_VERBS.contains(first.get(0).toUpperCase(Locale.ROOT)));
    }

    /**
     * Executes a group in a new SQLite transaction, which stays open for {@link #commit}. Rolls the transaction back if
     * this method throws.
     *
     * @throws CorruptDatabaseException if the results differ from the leader's
     */
    public static void execute(SqlWriter writer, CommitGroup group) {
        boolean diskFull = false;
        writer.setApplyingLog(true);
        try {
            if (run(writer, group) == group.resultHash()) {
                return;
            }
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            boolean closing = error.isInterrupt() && writer.isEnding();
            diskFull = error.isFull() || error.isInterrupt() && !closing && writer.isDiskFull();
            if (error.isMachineSpecific() && !closing && !diskFull) {
                throw StorageException.of("applying a commit group", e);
            }
        } finally {
            writer.setApplyingLog(false);
        }
        writer.rollback();
        if (writer.isEnding() || diskFull) {
            throw new ApplyPostponedException(!writer.isEnding());
        }
        throw new CorruptDatabaseException(
                "the results of commit group " + group.sequence() + " differ from the leader's");
    }

    /** Executes a group in a new SQLite transaction, and returns the cumulative hash of its results. */
    static long run(SqlWriter writer, CommitGroup group) throws SQLException {
        writer.begin(group.foreignKeysOff());
        long hash = group.baseHash();
        for (SqlTransaction transaction : group.transactions()) {
            hash = run(writer, transaction, group.timeMillis(), new ResultHash(hash));
        }
        writer.schemaChanged();
        return hash;
    }

    private static long run(SqlWriter writer, SqlTransaction transaction, long groupMillis, ResultHash hash)
            throws SQLException {
        RowSink hashing = new RowSink() {
            @Override
            public void columns(List<Column> columns) {}

            @Override
            public void row(@Nullable Object[] values) {
                hash.row(values);
            }
        };
        writer.savepoint(); // match the leader: some virtual tables write at each savepoint
        int ordinal = 0;
        for (SqlStatement statement : transaction.statements()) {
            writer.restoreSessionState(statement.sessionState());
            writer.context()
                    .setForWrite(
                            groupMillis + statement.delayMillis(),
                            SeededRandom.ofStatement(transaction.seed(), ordinal++),
                            statement.clockFreeFunctions(),
                            true);
            StatementOutcome outcome =
                    writer.write(statement.text(), statement.parameters(), hashing, statement.countsChanges());
            hash.ended(outcome.error() == null ? 0 : outcome.error().code(), outcome.changes());
        }
        writer.release();
        return hash.value();
    }

    /**
     * Commits the open SQLite transaction, in which the group has run. If SQLite rejects the commit, records the group
     * as applied without changes.
     */
    static CommitGroupPosition commit(SqlWriter writer, CommitGroup group, long index, long term) throws SQLException {
        try {
            return commitAt(writer, new CommitGroupPosition(group.sequence(), group.resultHash(), index, term));
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) {
                throw e;
            }
            writer.rollback();
            ResultHash hash = new ResultHash(group.baseHash());
            hash.ended(error.code(), 0);
            writer.begin();
            return commitAt(writer, new CommitGroupPosition(group.sequence(), hash.value(), index, term));
        }
    }

    private static CommitGroupPosition commitAt(SqlWriter writer, CommitGroupPosition position) throws SQLException {
        CommitGroupTable.write(writer.connection(), position);
        writer.commit();
        return position;
    }
}
