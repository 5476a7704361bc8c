package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.Full;
import io.quorlite.testkit.ClusterExtension;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests statements whose values or patterns exceed their first limits. Each test has a new database. */
@Full
@Timeout(value = 40, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StatementRerunTest {
    /** A match that takes SQLite's own function about ten minutes. */
    private static final String SLOW_LIKE = "printf('%.*c', 6000000, 'a') LIKE printf('%%%.*cb', 49000, 'a')";

    private static final String LONG_TEXT = "'" + "a".repeat(5_000) + "'";
    private static final String LONG_LIKE = "'" + "_".repeat(4_999) + "A'";
    private static final String LONG_GLOB = "'" + "[a-c]".repeat(5_000) + "'";
    private static final String NUMBERS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3000) ";

    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.of(1, settings -> settings);

    private Connection connection;

    @BeforeEach
    void connect() throws SQLException {
        connection = cluster.leader()
                .store()
                .databases()
                .dataSource("d" + UUID.randomUUID())
                .getConnection();
        run(connection, "CREATE TABLE t(a)");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private void assertTimesOut(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            assertThatThrownBy(() -> statement.execute(sql))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("57014"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT " + SLOW_LIKE,
                "INSERT INTO t SELECT " + SLOW_LIKE + " ESCAPE '!'",
                "SELECT printf('%.*c', 6000000, 'a') GLOB printf('*%.*cb', 49000, 'a')",
                NUMBERS + "SELECT sum(length(hex(zeroblob(20000000 + i)))) FROM n"
            })
    void timeoutStopsSlowCalls(String sql) throws SQLException {
        assertTimesOut(sql);
        run(connection, "INSERT INTO t VALUES (1)");
        assertThat(rows(connection, "SELECT a FROM t")).containsExactly("1");
    }

    @Test
    void timeoutStopsSlowMatchInTheSchema() throws SQLException {
        run(connection, "CREATE INDEX i ON t(a) WHERE a GLOB '*" + "a".repeat(49_000) + "b'");
        assertTimesOut("INSERT INTO t VALUES (printf('%.*c', 6000000, 'a'))");
    }

    @Test
    void caseSensitiveLikeStaysInterruptible() throws SQLException {
        for (String setting : List.of("ON", "OFF", "ON")) {
            run(connection, "PRAGMA recursive_triggers = ON", "PRAGMA case_sensitive_like = " + setting);
            assertThat(rows(connection, "SELECT " + LONG_TEXT + " LIKE " + LONG_LIKE))
                    .containsExactly(setting.equals("ON") ? "0" : "1");
        }
        assertTimesOut("SELECT " + SLOW_LIKE);
    }

    @Test
    void longPatternsWorkInDefinitions() throws SQLException {
        run(
                connection,
                "CREATE TABLE c(a CHECK (a GLOB " + LONG_GLOB + "))",
                "CREATE INDEX i ON c(a) WHERE a LIKE " + LONG_LIKE,
                "INSERT INTO c VALUES (" + LONG_TEXT + ")",
                "CREATE VIEW v AS SELECT a LIKE " + LONG_LIKE + " FROM c",
                "ALTER TABLE c ADD b DEFAULT 1 CHECK (b > 0)",
                "ALTER TABLE c RENAME TO d");

        assertThat(failure(connection, "INSERT INTO d(a) VALUES ('a')").getSQLState())
                .startsWith("23");
        assertThat(rows(connection, "SELECT * FROM v")).containsExactly("1");
        assertThat(rows(connection, "PRAGMA integrity_check")).containsExactly("ok");
        assertThat(rows(connection, "SELECT * FROM pragma_integrity_check")).containsExactly("ok");
        run(connection, "DELETE FROM d WHERE b = 1");
        assertThat(rows(connection, "PRAGMA integrity_check")).containsExactly("ok");
    }

    @Test
    void patternAboveSqlitesLimitFails() {
        for (String verb : List.of("", "INSERT INTO t ")) {
            assertThat(failure(connection, verb + "SELECT 'a' LIKE printf('%.*c', 50001, 'a')")
                            .getMessage())
                    .contains("pattern too complex");
        }
    }

    @Test
    void laterStatementsUseIndexesForPatterns() throws SQLException {
        run(connection, "CREATE TABLE w(a TEXT UNIQUE)", "CREATE INDEX i ON w(a COLLATE NOCASE)");
        run(connection, "INSERT INTO t SELECT 'a' LIKE " + LONG_LIKE, "SELECT 'a' LIKE " + LONG_LIKE);

        for (boolean onWriteConnection : new boolean[] {false, true}) {
            connection.setAutoCommit(!onWriteConnection);
            run(connection, "DELETE FROM t");
            for (String match : List.of("LIKE 'x%'", "GLOB 'x*'")) {
                assertThat(rows(connection, "EXPLAIN QUERY PLAN SELECT a FROM w WHERE a " + match))
                        .singleElement()
                        .asString()
                        .contains("SEARCH");
            }
        }
    }

    /** The third row exceeds the first limit. A TEMP table rules out a replay. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "CREATE TEMP TABLE scratch(a)"})
    void writeWithLargeValueTakesEffectOnce(String setUp) throws SQLException {
        run(
                connection,
                "CREATE TABLE source(a)",
                "INSERT INTO source VALUES ('a'), ('b'), (printf('%.*c', 5000000, 'c'))",
                setUp);
        connection.setAutoCommit(false);
        run(connection, "INSERT INTO t VALUES (random())");
        List<String> first = rows(connection, "SELECT a FROM t");
        for (int i = 0; i < 2; i++) {
            run(connection, "INSERT INTO t SELECT a || a FROM source");
        }
        connection.commit();

        assertThat(rows(connection, "SELECT a FROM t WHERE rowid = 1")).isEqualTo(first);
        assertThat(rows(connection, "SELECT length(a) FROM t WHERE rowid > 1"))
                .containsExactly("2", "2", "10000000", "2", "2", "10000000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "CREATE TEMP TABLE scratch(a)"})
    void writeWithLongPatternTakesEffectOnce(String setUp) throws SQLException {
        run(connection, setUp);
        connection.setAutoCommit(false);
        run(
                connection,
                "INSERT INTO t VALUES ('first')",
                NUMBERS + "INSERT INTO t SELECT i LIKE printf('%.*c', i, '%') FROM n");
        connection.commit();

        assertThat(rows(connection, "SELECT count(*), total(a) FROM t")).containsExactly("3001|3000.0");
    }

    @Test
    void transactionWithRerunsCanBeReplayed() throws SQLException {
        connection.setAutoCommit(false);
        run(
                connection,
                "INSERT INTO t SELECT random() + length(hex(zeroblob(5000000)))",
                "INSERT INTO t SELECT random() + (" + LONG_TEXT + " LIKE " + LONG_LIKE + ")",
                "INSERT INTO t SELECT random()");
        List<String> written = rows(connection, "SELECT a FROM t");
        assertTimesOut("INSERT INTO t SELECT " + SLOW_LIKE);
        connection.commit();

        assertThat(rows(connection, "SELECT a FROM t")).isEqualTo(written);
    }

    /** FTS4 stores NULL instead of an index node that exceeds the size limit. */
    @Test
    void fullTextIndexKeepsNodeThatIsLargerThanEveryValue() throws SQLException {
        run(
                connection,
                "CREATE VIRTUAL TABLE f USING fts4(a)",
                NUMBERS + "INSERT INTO f SELECT replace(printf('%.*c', 300, 'a'), 'a', 'a ') FROM n",
                "INSERT INTO f(f) SELECT 'optimize' WHERE length(max(" + "hex(random()), ".repeat(40) + "''))");

        assertThat(rows(connection, "SELECT count(*) FROM f WHERE f MATCH 'a'")).containsExactly("3000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"length(hex(zeroblob(i * 5000)))", "i LIKE printf('%.*c', i, '_')"})
    void streamedQueryReturnsEachRowOnce(String lateCall) throws SQLException {
        List<String> rows = rows(
                connection, NUMBERS + "SELECT i, random(), zeroblob(1000), iif(i = 2900, " + lateCall + ", 0) FROM n");

        assertThat(rows.stream().map(row -> Integer.parseInt(row.substring(0, row.indexOf('|')))))
                .isEqualTo(IntStream.rangeClosed(1, 3000).boxed().toList());
    }

    @Test
    void streamedQueryFailsIfItsRerunDiffers() {
        String sql = NUMBERS + "SELECT julianday(), zeroblob(1000), length(hex(zeroblob(iif(i = 2900, 9000000, i))))";

        assertThat(failure(connection, sql + " FROM n").getMessage()).contains("its first rows then differed");
    }

    /** SQLite would allocate a gigabyte before it checked the size of the result. */
    @ParameterizedTest
    @ValueSource(strings = {"concat_ws", "jsonb_extract", "\"JSON_extract\" /**/ "})
    void repeatedArgumentCountsTowardsTheMemoryOfAStatement(String function) throws SQLException {
        String query = "SELECT " + function + "(a" + ", '$'".repeat(99) + ") FROM t";
        run(connection, "INSERT INTO t VALUES (printf('\"%.*c\"', 10000000, 'a'))");

        assertThat(failure(connection, query).getMessage()).contains("so many values at once");
        run(connection, "CREATE VIEW v AS " + query);
        assertThat(failure(connection, "SELECT * FROM v").getMessage()).contains("so many values at once");
    }

    @Test
    void repeatedParameterCountsTowardsTheMemoryOfAStatement() throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT concat(?1" + ", ?1".repeat(99) + ")")) {
            query.setString(1, "a".repeat(8_000_000));
            assertThatThrownBy(query::executeQuery).hasMessageContaining("so many values at once");
        }
    }

    @Test
    void errorMessageWithLargeValueIsCutOff() throws SQLException {
        for (String verb : List.of("SELECT", "INSERT INTO t SELECT")) {
            for (int failingRow = 1; failingRow <= 2; failingRow++) {
                String path = "iif(i = " + failingRow + ", printf('%.*c', 1000000, 'a'), '$')";
                String message = failure(connection, NUMBERS + verb + " json_extract('1', " + path + ") FROM n")
                        .getMessage();

                assertThat(message.length()).isLessThan(20_000);
                assertThat(message).startsWith("bad JSON path");
            }
        }
        assertThat(rows(connection, "SELECT count(*) FROM t")).containsExactly("0");
    }

    @Test
    void rowsOfAllTablesCountTowardsTheMemoryOfAStatement() throws SQLException {
        run(connection, "INSERT INTO t VALUES (zeroblob(10000000))");

        assertThat(failure(connection, "SELECT 0" + " + (SELECT a < 1 FROM t)".repeat(100))
                        .getSQLState())
                .isEqualTo("54000");
    }
}
