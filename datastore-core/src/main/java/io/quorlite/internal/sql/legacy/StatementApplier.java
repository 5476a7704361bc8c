package io.quorlite.internal.sql.legacy;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.sql.common.ApplyPostponedException;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.SQLException;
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
            writer.begin(group.foreignKeysOff());
            long hash = group.baseHash();
            for (SqlTransaction transaction : group.transactions()) {
                hash = execute(writer, transaction, group.timeMillis(), hash);
            }
            writer.schemaChanged();
            if (hash == group.resultHash()) {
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

    private static long execute(SqlWriter writer, SqlTransaction transaction, long groupMillis, long baseHash)
            throws SQLException {
        StatementRecorder results = new StatementRecorder(transaction.seed(), groupMillis, baseHash);
        writer.savepoint(); // match the leader: some virtual tables write at each savepoint
        int ordinal = 0; // selects the random numbers that release 0.2 gave the statement
        for (SqlStatement statement : transaction.statements()) {
            writer.restoreSessionState(statement.sessionState());
            writer.context()
                    .setForWrite(
                            groupMillis + statement.delayMillis(),
                            SeededRandom.ofStatement(transaction.seed(), ordinal++),
                            statement.clockFreeFunctions(),
                            true);
            results.add(
                    statement,
                    writer.write(
                            statement.text(),
                            statement.parameters(),
                            results.hashing(RowSink.DISCARD),
                            statement.countsChanges()));
        }
        writer.release();
        return results.hash();
    }

    /**
     * The outcome of committing a group.
     *
     * @param error the error, such as a violated deferred constraint, with which SQLite rejected the commit on every
     *     member; null if the commit succeeded
     */
    public record Committed(
            CommitGroupPosition position, @Nullable SqliteError error) {}

    /**
     * Commits the open SQLite transaction, in which the group has run. If SQLite rejects the commit, records the group
     * as applied without changes.
     */
    public static Committed commit(SqlWriter writer, CommitGroup group, long index, long term) throws SQLException {
        try {
            return new Committed(
                    commitAt(writer, new CommitGroupPosition(group.sequence(), group.resultHash(), index, term)), null);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) {
                throw e;
            }
            writer.rollback();
            ResultHash hash = new ResultHash(group.baseHash());
            hash.ended(error.code(), 0);
            writer.begin();
            return new Committed(
                    commitAt(writer, new CommitGroupPosition(group.sequence(), hash.value(), index, term)), error);
        }
    }

    private static CommitGroupPosition commitAt(SqlWriter writer, CommitGroupPosition position) throws SQLException {
        CommitGroupTable.write(writer.connection(), position);
        writer.commit();
        return position;
    }
}
