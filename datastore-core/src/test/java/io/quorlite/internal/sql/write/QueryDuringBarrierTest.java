package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.session.TransactionRunner;
import io.quorlite.internal.sql.statement.SqlReaders;
import io.quorlite.internal.sql.statement.SqlRows;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an auto-commit query that runs on the leader before a quorum has confirmed the leadership. */
@RealTime
@SafetyVerdict
class QueryDuringBarrierTest extends LeaderTestBase {
    private static final String LARGE_RESULT = "SELECT zeroblob(600000) FROM json_each('[1,2,3,4]')";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    true  | INSERT INTO t(b) VALUES (1) | SELECT count(*) FROM t | 0
                    false | INSERT INTO t(b) VALUES (1) | SELECT count(*) FROM t | 1
                    false | CREATE TABLE u(x)           | SELECT count(*) FROM u | 0
                    """)
    void queryIsRepeatedUnlessLeadershipIsConfirmed(boolean confirmed, String meanwhile, String query, long expected)
            throws Exception {
        try (SqlReaders readers = replica.newReaders();
                TransactionRunner session = session(readers, () -> {
                    readers.changing(true);
                    try {
                        apply(foreignCommitGroup(meanwhile), 2);
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                    readers.changed(true);
                    return confirmed;
                })) {
            assertThat(query(session, query).rows().get(0)).containsExactly(expected);
        }
    }

    /** The loop would exhaust the pool if a discarded result kept its reader. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT count(*) FROM t", "SELECT * FROM missing", LARGE_RESULT})
    void failedBarrierHidesRowsAndErrors(String query) throws Exception {
        SqlFailure noQuorum = SqlFailure.conflict("no quorum");
        try (SqlReaders readers = replica.newReaders();
                TransactionRunner session = session(readers, () -> {
                    throw noQuorum;
                })) {
            for (int i = 0; i < 70; i++) {
                assertThatThrownBy(() -> query(session, query)).isSameAs(noQuorum);
            }
            readers.release(readers.borrow());
        }
    }

    @Test
    void confirmedQueryKeepsItsCursorAndItsError() throws Exception {
        try (SqlReaders readers = replica.newReaders();
                TransactionRunner session = session(readers, () -> true)) {
            var unread = Objects.requireNonNull(query(session, LARGE_RESULT).unread());
            assertThat(unread.isClosed()).isFalse();
            unread.close();

            assertThatThrownBy(() -> query(session, "SELECT * FROM missing")).hasMessageContaining("no such table");
        }
    }

    private TransactionRunner session(SqlReaders readers, ReadBarrier.Confirmation confirmation) {
        ReadBarrier barrier = new ReadBarrier() {
            @Override
            public void await() {
                throw new AssertionError("the query waits for the whole barrier before it runs");
            }

            @Override
            public Confirmation begin() {
                return confirmation;
            }
        };
        return new TransactionRunner(readers, transactions, barrier, () -> 0, () -> 7);
    }

    private static SqlRows query(TransactionRunner session, String sql) throws SqlFailure {
        return Objects.requireNonNull(
                session.execute(sql, List.of(List.of())).get(0).rows());
    }
}
