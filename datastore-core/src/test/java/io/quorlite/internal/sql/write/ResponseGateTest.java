package io.quorlite.internal.sql.write;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqlFailure.Kind;
import io.quorlite.internal.sql.session.TransactionRunner;
import io.quorlite.internal.sql.statement.SqlReaders;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no response shows a client uncommitted or stale data. */
@RealTime
@SafetyVerdict
class ResponseGateTest extends LeaderTestBase {
    /** A duplicate-key error would be wrong if the conflicting row were then not committed. */
    @Test
    void constraintErrorWaitsForCommitOfConflictingRow() throws Exception {
        Future<?> held = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('held')"));
        Proposed before = log.take();
        Future<?> first = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('x')"));
        awaitWaiting(1);
        Future<?> second = clients.submit(() -> autoCommit("INSERT INTO t(b) VALUES ('x')"));
        awaitWaiting(2);
        commit(before);
        held.get();
        Proposed round = log.take();
        assertThat(second.isDone()).isFalse();
        commit(round);
        first.get();
        assertThatThrownBy(second::get).cause().hasMessage("UNIQUE constraint failed: t.b");
    }

    /** The statement follows an uncommitted insert of the key x. Its response must match that insert's outcome. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    INSERT INTO t(b) VALUES ('x')                   | UNIQUE constraint failed: t.b | 1 changed
                    INSERT OR ROLLBACK INTO t(b) VALUES ('x')       | UNIQUE constraint failed: t.b | 1 changed
                    INSERT OR IGNORE INTO t(b) VALUES ('x')         | 0 changed                     | 1 changed
                    UPDATE t SET b = 'y' WHERE b = 'x' RETURNING b  | 1 rows                        | 0 rows
                    SELECT * FROM t WHERE b = 'x'                   | 1 rows                        | 0 rows
                    """)
    void responseInTransactionWaitsForEarlierTransactions(String statement, String ifCommitted, String ifLost)
            throws Exception {
        assertThat(responseAfterInsert(statement, false)).isEqualTo(ifLost);
        write("DELETE FROM t");
        assertThat(responseAfterInsert(statement, true)).isEqualTo(ifCommitted);
    }

    private String responseAfterInsert(String statement, boolean commits) throws Exception {
        Proposed before = blockQueue();
        Future<?> insert = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('x')"));
        ScheduledTransaction reader = newTransaction();
        Future<String> response = queued(() -> response(reader, statement));
        commit(before);
        Proposed uncommitted = log.take();
        assertThat(response).isNotDone();
        if (commits) {
            commit(uncommitted);
            insert.get();
        } else {
            uncommitted.lost().run();
            assertThatThrownBy(insert::get).cause().satisfies(kind(Kind.CONFLICT));
        }
        String received = response.get();
        transactions.rollback(reader);
        return received;
    }

    private String response(ScheduledTransaction scheduled, String statement) {
        try {
            SqlResult result = transactions
                    .execute(scheduled, statement, List.of(List.of()))
                    .get(0);
            return result.rows() == null
                    ? result.changes() + " changed"
                    : result.rows().rows().size() + " rows";
        } catch (SqlFailure failure) {
            return failure.getMessage();
        }
    }

    @Test
    void transactionsThatOnlyWriteShareGroup() throws Exception {
        Proposed before = blockQueue();
        List<Future<?>> writers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            ScheduledTransaction writer = newTransaction();
            int value = i;
            writers.add(queued(() -> {
                run(writer, "INSERT INTO t(b) VALUES (?)", (long) value);
                run(writer, "UPDATE t SET b = b + 10 WHERE b = ?", (long) value);
                transactions.commit(writer);
                return null;
            }));
        }
        commit(before);

        Proposed together = log.take();

        assertThat(together.transactions()).isEqualTo(3);
        commit(together);
        for (Future<?> writer : writers) {
            writer.get();
        }
    }

    /** The update count is provisional, so the rollback must report that the updated row never existed. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void rollbackReportsWhetherUpdatedRowWasLost(boolean evicted, boolean lost) throws Exception {
        Proposed before = blockQueue();
        Future<?> first = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('x')"));
        ScheduledTransaction updater = newTransaction();
        Future<String> updated = queued(() -> response(updater, "UPDATE t SET b = 'y' WHERE b = 'x'"));
        commit(before);
        assertThat(updated.get()).isEqualTo("1 changed");
        if (evicted) {
            clock.addAndGet(WriteQueue.GROUP_IDLE_NANOS);
            await("the proposal of the group", () -> !log.isEmpty());
        }
        Future<?> rolledBack = clients.submit(() -> {
            transactions.rollback(updater);
            return null;
        });
        Proposed group = log.take();
        await("the rollback to wait for the group", () -> scheduler.locked(updater::awaitsOutcome));

        if (lost) {
            group.lost().run();
            assertThatThrownBy(first::get).cause().satisfies(kind(Kind.CONFLICT));
            assertThatThrownBy(rolledBack::get).cause().satisfies(kind(Kind.CONFLICT));
        } else {
            commit(group);
            first.get();
            rolledBack.get();
        }
    }

    /** A rolled-back transaction cannot have been committed; only its reads are in doubt. */
    @Test
    void rollbackReportsConflictInsteadOfUnknownOutcome() throws Exception {
        Proposed before = blockQueue();
        Future<?> first = queued(() -> autoCommit("INSERT INTO t(b) VALUES ('first')"));
        ScheduledTransaction undone = newTransaction();
        Future<?> second = queued(() -> {
            run(undone, "INSERT INTO t(b) VALUES ('undone')");
            transactions.rollback(undone);
            return null;
        });
        commit(before);
        log.take();

        expire(first, OUTCOME_NANOS_MAX);
        expire(second, OUTCOME_NANOS_MAX);

        assertThatThrownBy(first::get).cause().satisfies(kind(Kind.OUTCOME_UNKNOWN));
        assertThatThrownBy(second::get).cause().satisfies(kind(Kind.CONFLICT));
    }

    /** A transaction with changes learns of a new leader from the log. All other responses need a read barrier. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN IMMEDIATE; SELECT count(*) FROM sqlite_schema",
                "BEGIN IMMEDIATE; COMMIT",
                "BEGIN; INSERT INTO t(b) VALUES (1); ROLLBACK",
                "BEGIN; INSERT INTO t(b) VALUES (1) RETURNING a",
                "BEGIN; DELETE FROM t",
                "BEGIN; INSERT INTO u VALUES (1)",
                "INSERT INTO u VALUES (1)"
            })
    void deposedLeaderReportsConflictInsteadOfStaleResult(String texts) throws Exception {
        ReadBarrier barrier = () -> {
            try {
                apply(foreignCommitGroup("CREATE TABLE u(x)"), 2);
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        };
        try (SqlReaders readers = replica.newReaders();
                TransactionRunner session = session(readers, barrier)) {
            String[] statements = texts.split("; ");
            int last = statements.length - 1;
            for (int i = 0; i < last; i++) {
                execute(session, statements[i]);
            }
            assertThatThrownBy(() -> execute(session, statements[last])).satisfies(kind(Kind.CONFLICT));
            assertThat(session.inTransaction()).isFalse();
        }
    }

    @Test
    void failedReadBarrierReleasesWriteLock() throws Exception {
        ScheduledTransaction reader = newTransaction(() -> {
            throw SqlFailure.cancelled();
        });

        assertThatThrownBy(() -> run(reader, "INSERT INTO t(b) VALUES (1) RETURNING a"))
                .satisfies(kind(Kind.CONFLICT));

        write("INSERT INTO t(b) VALUES (2)");
        assertThat(rows("SELECT b FROM t")).containsExactly("2");
    }

    /** Each read barrier costs a round trip to a quorum. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    0 | INSERT INTO t(b) VALUES (1) RETURNING a
                    0 | BEGIN; INSERT INTO t(b) VALUES (1); COMMIT
                    1 | BEGIN IMMEDIATE; SELECT 1; SELECT 2; INSERT INTO t(b) VALUES (1) RETURNING a; COMMIT
                    1 | BEGIN; SELECT count(*) FROM t; INSERT INTO t(b) VALUES (1) RETURNING a; COMMIT
                    """)
    void committingTransactionNeedsAtMostOneReadBarrier(int expected, String texts) throws Exception {
        AtomicInteger barriers = new AtomicInteger();
        try (SqlReaders readers = replica.newReaders();
                TransactionRunner session = session(readers, barriers::incrementAndGet)) {
            commitNext(() -> {
                for (String statement : texts.split("; ")) {
                    execute(session, statement);
                }
            });
        }
        assertThat(barriers).hasValue(expected);
    }

    private TransactionRunner session(SqlReaders readers, ReadBarrier barrier) {
        return new TransactionRunner(readers, transactions, barrier, () -> 0, () -> 7);
    }

    private static void execute(TransactionRunner session, String statement) throws SqlFailure {
        session.execute(statement, List.of(List.of()));
    }
}
