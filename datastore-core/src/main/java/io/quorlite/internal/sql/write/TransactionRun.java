package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.jdbc.session.Column;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the write statements of one client transaction deterministically, on the leader or a follower. It opens a
 * savepoint for the transaction, gives each statement its recorded time and seeded random numbers, and adds each result
 * to the hash that members compare to detect divergence.
 */
final class TransactionRun {
    private final SqlWriter writer;
    private final ResultHash hash;
    private final long seed;
    private final long groupMillis;
    private int statements;

    private TransactionRun(SqlWriter writer, long baseHash, long seed, long groupMillis) {
        this.writer = writer;
        this.hash = new ResultHash(baseHash);
        this.seed = seed;
        this.groupMillis = groupMillis;
    }

    /**
     * Opens the SQLite savepoint of a client transaction, and runs {@code statements} in it.
     *
     * @param baseHash the cumulative hash of all earlier statement results in this database
     */
    static TransactionRun begin(
            SqlWriter writer, long baseHash, long seed, long groupMillis, List<SqlStatement> statements)
            throws SQLException {
        writer.savepoint();
        TransactionRun run = new TransactionRun(writer, baseHash, seed, groupMillis);
        for (SqlStatement statement : statements) {
            run.run(statement, RowSink.DISCARD);
        }
        return run;
    }

    /** Runs complete transactions in order, and returns the result hash after the last one. */
    static long all(SqlWriter writer, long baseHash, long groupMillis, List<SqlTransaction> transactions)
            throws SQLException {
        long hash = baseHash;
        for (SqlTransaction transaction : transactions) {
            hash = begin(writer, hash, transaction.seed(), groupMillis, transaction.statements())
                    .hash();
            writer.release();
        }
        return hash;
    }

    /** Returns the cumulative hash of all statement results up to and including this transaction's last statement. */
    long hash() {
        return hash.value();
    }

    /**
     * The outcome of a statement.
     *
     * @param changes the number of changed rows, or 0 if the statement reports none
     * @param error the error, or null on success
     * @param undidAll whether SQLite rolled back its whole transaction, as for {@code OR ROLLBACK}; a new one is then
     *     open
     */
    record Outcome(long changes, @Nullable SqliteError error, boolean undidAll) {}

    /**
     * Runs a statement, and adds its rows and result code to the cumulative hash of all results.
     *
     * @throws SQLException if it fails for a reason specific to this machine, such as an I/O error, which leaves its
     *     effects unknown
     */
    Outcome run(SqlStatement statement, RowSink sink) throws SQLException {
        SeededRandom numbers = SeededRandom.ofStatement(seed, statements++);
        writer.restoreSessionState(statement.sessionState());
        writer.context()
                .setForReplicated(groupMillis + statement.delayMillis(), numbers, statement.clockFreeFunctions());
        Outcome ended = ended(statement, new HashingRowSink(hash, sink));
        hash.ended(ended.error() == null ? 0 : ended.error().code(), ended.changes());
        return ended;
    }

    private Outcome ended(SqlStatement statement, RowSink sink) throws SQLException {
        try {
            writer.run(statement.text(), statement.parameters(), sink);
            return new Outcome(statement.countsChanges() ? writer.changes() : 0, null, false);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) {
                throw e;
            }
            return new Outcome(0, error, writer.restartIfRolledBack());
        }
    }

    private record HashingRowSink(ResultHash hash, RowSink next) implements RowSink {
        @Override
        public void columns(List<Column> columns) {
            next.columns(columns);
        }

        @Override
        public void charge(long bytes) {
            next.charge(bytes);
        }

        @Override
        public void row(@Nullable Object[] values) {
            hash.row(values);
            next.row(values);
        }
    }
}
