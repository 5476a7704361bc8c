package io.quorlite.sql;

import io.quorlite.command.SqlStatement;
import io.quorlite.command.SqlTransaction;
import io.quorlite.jdbc.session.Column;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of a round as it runs on a member, the leader or another: within a savepoint of its own, its statements with
 * their own time and chance, each answer folded into the hash.
 */
final class TransactionRun {
    private final SqlWriter writer;
    private final ResultHash hash;
    private final long seed;
    private final long roundMillis;
    private int statements;

    private TransactionRun(SqlWriter writer, long baseHash, long seed, long roundMillis) {
        this.writer = writer;
        this.hash = new ResultHash(baseHash);
        this.seed = seed;
        this.roundMillis = roundMillis;
    }

    /**
     * Begins one, and runs what is known of it.
     *
     * @param baseHash of all results before it
     */
    static TransactionRun begin(
            SqlWriter writer, long baseHash, long seed, long roundMillis, List<SqlStatement> statements)
            throws SQLException {
        writer.savepoint();
        TransactionRun run = new TransactionRun(writer, baseHash, seed, roundMillis);
        for (SqlStatement statement : statements) {
            run.run(statement, Answers.UNREAD);
        }
        return run;
    }

    /** Runs whole ones. Returns the hash of all results up to the last. */
    static long all(SqlWriter writer, long baseHash, long roundMillis, List<SqlTransaction> transactions)
            throws SQLException {
        long hash = baseHash;
        for (SqlTransaction transaction : transactions) {
            hash = begin(writer, hash, transaction.seed(), roundMillis, transaction.statements())
                    .hash();
            writer.release();
        }
        return hash;
    }

    /** Of all results up to this one's last. */
    long hash() {
        return hash.value();
    }

    /**
     * How a statement went.
     *
     * @param changes how many rows it changed, where that belongs to its result
     * @param error null where it went well
     * @param undidAll whether SQLite has rolled back all that was open, as {@code OR ROLLBACK} has it; another transaction is open now
     */
    record Ended(long changes, @Nullable SqliteError error, boolean undidAll) {}

    /** @throws SQLException if the machine is the reason that it failed: nobody can tell what it did */
    Ended run(SqlStatement statement, Answers answers) throws SQLException {
        SeededNumbers numbers = SeededNumbers.ofStatement(seed, statements++);
        writer.recall(statement.memory());
        writer.circumstances().ofReplicated(roundMillis + statement.delayMillis(), numbers, statement.timeless());
        Ended ended = ended(statement, new HashedAnswers(hash, answers));
        hash.ended(ended.error() == null ? 0 : ended.error().code(), ended.changes());
        return ended;
    }

    private Ended ended(SqlStatement statement, Answers answers) throws SQLException {
        try {
            writer.run(statement.text(), statement.parameters(), answers);
            return new Ended(statement.counts() ? writer.changes() : 0, null, false);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachines()) {
                throw e;
            }
            return new Ended(0, error, writer.beginsAgain());
        }
    }

    private record HashedAnswers(ResultHash hash, Answers next) implements Answers {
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
