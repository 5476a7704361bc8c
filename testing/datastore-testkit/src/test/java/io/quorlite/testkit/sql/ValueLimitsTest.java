package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.Full;
import io.quorlite.testkit.ClusterExtension;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the limits on native memory harm no ordinary statement. */
@Full
@Timeout(60)
class ValueLimitsTest {
    private static final String MANY_VALUES = IntStream.range(0, 3_000)
            .mapToObj(i -> "hex(" + i + ") || random()")
            .collect(Collectors.joining(", ", " WHERE 'a' NOT IN (", ")"));

    /** Gets a permit for each call of the SQL function {@code started}. */
    private static final Semaphore STARTED = new Semaphore(0);

    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.of(
            1,
            settings -> settings.sqlFunction("started", 0, false, arguments -> {
                STARTED.release();
                return 1L;
            }));

    private static Connection connect(String database) throws SQLException {
        return cluster.leader().store().databases().dataSource(database).getConnection();
    }

    /** FTS4 stores NULL for an index node above the size limit, and reports no error. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO docs(docs) SELECT 'optimize'",
                "INSERT INTO other SELECT column1 FROM (VALUES (1), (2))" // writes the buffered terms
            })
    void statementWithManyValuesKeepsLargeFullTextNodes(String insert) throws SQLException {
        try (Connection connection = connect("fts" + insert.length())) {
            run(connection, "CREATE VIRTUAL TABLE docs USING fts4(body)");
            run(connection, "CREATE TABLE other(a UNIQUE)");
            run(connection, "INSERT INTO docs VALUES ('a')");
            connection.setAutoCommit(false);
            run(connection, "INSERT INTO docs VALUES (replace(printf('%.*c', 300000, 'a'), 'a', 'a '))");
            run(connection, insert + MANY_VALUES);
            connection.commit();

            assertThat(rows(connection, "SELECT count(*) FROM docs WHERE docs MATCH 'a'"))
                    .containsExactly("2");
        }
    }

    @Test
    void rejectsManyCopiesBesideFts4AndKeepsTheTransaction() throws SQLException {
        try (Connection connection = connect("copies")) {
            run(connection, "CREATE VIRTUAL TABLE docs USING fts4(body)");
            connection.setAutoCommit(false);
            run(connection, "INSERT INTO docs VALUES ('a')");

            assertThatThrownBy(
                            () -> run(connection, "INSERT INTO docs SELECT concat_ws(','" + ", 'b'".repeat(90) + ")"))
                    .hasMessageContaining("FTS3 or FTS4")
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("54000"));

            connection.commit();
            assertThat(rows(connection, "SELECT body FROM docs")).containsExactly("a");
        }
    }

    @Test
    void wideCallInAViewLimitsOnlyTheStatementsThatReachIt() throws SQLException {
        try (Connection connection = connect("views")) {
            run(connection, "CREATE TABLE t AS SELECT printf('%.*c', 10000000, 'a') AS a");
            run(connection, "CREATE VIEW wide AS SELECT concat_ws(a" + ", 1".repeat(90) + ") AS b FROM t");
            run(connection, "CREATE VIEW outer_view AS SELECT * FROM \"Wide\"");

            assertThat(rows(connection, "SELECT length(concat_ws(',', a, 1)) FROM t"))
                    .containsExactly("10000002");
            assertThatThrownBy(() -> rows(connection, "SELECT length(b) FROM outer_view"))
                    .hasMessageContaining("each value and row is limited to");
        }
    }

    @Test
    void endlessQueriesThatAllocateNothingDelayNoOtherStatement() throws Exception {
        String endless =
                "WITH RECURSIVE n(i) AS (SELECT started() UNION ALL SELECT i + 1 FROM n) SELECT max(concat_ws(i"
                        + ", 1".repeat(20) + ")) FROM n";
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Statement> statements = new ArrayList<>();
        List<Future<?>> queries = new ArrayList<>();
        try (Connection bystander = connect("bystander")) {
            for (int i = 0; i < 4; i++) {
                Statement statement = connect("busy").createStatement();
                statement.setQueryTimeout(30);
                statements.add(statement);
                queries.add(threads.submit(() -> statement.execute(endless)));
            }
            assertThat(STARTED.tryAcquire(4, 30, TimeUnit.SECONDS))
                    .as("all four queries run")
                    .isTrue();

            assertThat(rows(bystander, "SELECT upper('a')")).containsExactly("A");

            assertThat(queries).noneMatch(Future::isDone);
        } finally {
            for (Statement statement : statements) {
                statement.cancel();
                statement.getConnection().close();
            }
            threads.shutdown();
        }
    }
}
