package io.quorlite.internal.sql.routing;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares query plans and results with sqlite-jdbc's after the schema or the statistics have changed. Each query runs
 * on a follower's read connection, on the leader's, and on the write connection.
 */
@Full
@Timeout(180)
@RealTime
@SafetyVerdict
class SchemaAndStatisticsTest {
    private static final String PLAN = "EXPLAIN QUERY PLAN SELECT * FROM t WHERE a = 1 AND b = 1";
    private static final String STATISTICS = "SELECT * FROM sqlite_stat1 ORDER BY idx";
    private static final String SEGMENTS = "SELECT count(*) FROM f_segdir";

    /** Makes the index on b the selective one, in a table that has grown enough for {@code PRAGMA optimize}. */
    private static final String SKEW = "DELETE FROM t; WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
            + " WHERE i < 1500) INSERT INTO t SELECT 1, i FROM n";

    @TempDir
    private static Path temp;

    private static LoopbackCluster cluster;
    private static int count;

    private Connection leader;
    private Connection follower;
    private Connection sqlite;
    private String url;

    @BeforeAll
    static void start() throws Exception {
        cluster = new LoopbackCluster(temp, settings -> {}).startAll();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createTables() throws Exception {
        String name = "test" + ++count;
        leader = cluster.member(cluster.leader()).databases().dataSource(name).getConnection();
        follower =
                cluster.member(cluster.follower()).databases().dataSource(name).getConnection();
        url = "jdbc:sqlite:" + temp.resolve(name + ".db");
        sqlite = DriverManager.getConnection(url);
        change(
                follower,
                "CREATE TABLE t(a, b); CREATE INDEX ia ON t(a); CREATE INDEX ib ON t(b); CREATE VIEW v AS SELECT 1 AS x;"
                        + " WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 50)"
                        + " INSERT INTO t SELECT i, 1 FROM n; ANALYZE");
    }

    @AfterEach
    void close() throws SQLException {
        leader.close();
        follower.close();
        sqlite.close();
    }

    /** Runs each statement on Quorlite and on SQLite, and compares the results. */
    private void change(Connection connection, String script) throws SQLException {
        for (String sql : script.split("; ", -1)) {
            assertThat(rows(connection, sql)).as(sql).isEqualTo(rows(sqlite, sql));
        }
    }

    private static List<String> rows(Connection connection, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet result = statement.getResultSet();
                while (result.next()) {
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        rows.add(result.getString(i));
                    }
                }
            }
        }
        return rows;
    }

    /** Returns a query's columns as described before it runs, and its rows; or else its error. */
    private static String outcome(Connection connection, String sql) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            ResultSetMetaData columns = statement.getMetaData();
            return columns.getColumnCount() + " " + columns.getColumnName(1) + " " + rows(connection, sql);
        } catch (SQLException e) {
            return String.valueOf(e.getMessage()).replaceFirst("^.*(no such \\w+).*$", "$1");
        }
    }

    /**
     * Compares a query's outcome on all connections with that on a new connection to SQLite, and returns the outcome.
     */
    private String compare(String sql) throws SQLException {
        String expected;
        try (Connection fresh = DriverManager.getConnection(url)) {
            expected = outcome(fresh, sql);
        }
        assertThat(outcome(follower, sql)).as("on the follower").isEqualTo(expected);
        assertThat(outcome(leader, sql)).as("on the leader").isEqualTo(expected);
        rows(leader, "BEGIN IMMEDIATE");
        assertThat(outcome(leader, sql)).as("on the write connection").isEqualTo(expected);
        rows(leader, "COMMIT");
        return expected;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ANALYZE",
                "ANALYZE t",
                "PRAGMA optimize = 0x10002",
                "SELECT * FROM pragma_optimize(0x10002)",
                "BEGIN; SELECT * FROM pragma_optimize(0x10002); COMMIT",
                "BEGIN IMMEDIATE; WITH o AS (SELECT * FROM pragma_optimize(0x10002)) SELECT * FROM o; COMMIT",
                "BEGIN; SAVEPOINT s; ANALYZE; ROLLBACK TO s; ANALYZE; COMMIT",
                "UPDATE sqlite_stat1 SET stat = iif(idx = 'ia', '50 50', '50 1'); DELETE FROM sqlite_stat4",
                "DELETE FROM sqlite_stat4; DELETE FROM sqlite_stat1; ANALYZE sqlite_schema"
            })
    void plansFollowTheStatistics(String script) throws SQLException {
        change(leader, SKEW);
        assertThat(compare(PLAN)).contains("INDEX ia");
        change(follower, script);
        assertThat(compare(PLAN)).contains("INDEX ib");
        compare(STATISTICS);
    }

    @Test
    void plansFollowStatisticsThatTriggerHasWritten() throws SQLException {
        String trigger = "CREATE TRIGGER w INSTEAD OF INSERT ON v BEGIN DELETE FROM sqlite_stat4;"
                + " UPDATE sqlite_stat1 SET stat = iif(idx = 'ia', '50 50', '50 1'); END";
        rows(leader, trigger);
        rows(sqlite, trigger);
        assertThat(compare(PLAN)).contains("INDEX ia");
        change(follower, "INSERT INTO v VALUES (1)");
        assertThat(compare(PLAN)).contains("INDEX ib");
    }

    @Test
    void formerFollowerPlansWithTheNewStatistics() throws Exception {
        int old = cluster.leader();
        int successor = cluster.follower();
        transferLeadership(successor);
        assertThat(compare(PLAN)).contains("INDEX ia");
        transferLeadership(old);
        change(leader, SKEW + "; ANALYZE");
        transferLeadership(successor);
        assertThat(compare(PLAN)).contains("INDEX ib");
    }

    private static void transferLeadership(int member) throws Exception {
        long id = cluster.member(member).status().replication().memberId();
        LoopbackCluster.get(cluster.member(cluster.leader()).transferLeadership(id));
        await("the new leader", () -> cluster.leader() == member);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ANALYZE", "CREATE INDEX iab ON t(a, b)"})
    void plansIgnoreChangeThatWasRolledBack(String sql) throws SQLException {
        change(leader, SKEW + "; BEGIN IMMEDIATE; " + PLAN + "; " + sql + "; " + PLAN + "; ROLLBACK");
        assertThat(compare(PLAN)).contains("INDEX ia");
    }

    @Test
    void unchangedStatisticsKeepTheSchemaVersion() throws SQLException {
        List<String> before = rows(leader, "PRAGMA schema_version");
        change(leader, "ANALYZE; PRAGMA optimize; INSERT INTO t VALUES (1, 1)");
        assertThat(rows(leader, "PRAGMA schema_version")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        EXPLAIN QUERY PLAN SELECT * FROM t WHERE a = 1 AND b = 1 | CREATE UNIQUE INDEX iab ON t(a, b)
        EXPLAIN QUERY PLAN SELECT * FROM t                       | DROP TABLE t
        SELECT * FROM t LIMIT 1                                  | ALTER TABLE t ADD COLUMN c
        SELECT * FROM t LIMIT 1                                  | ALTER TABLE t RENAME a TO z
        SELECT * FROM v                                          | DROP VIEW v
        SELECT * FROM v                                          | DROP VIEW v; CREATE VIEW v AS SELECT 2 AS x
        SELECT count(*) FROM pragma_compile_options              | CREATE TABLE pragma_compile_options(a)
        """)
    void cachedStatementsFollowTheSchema(String query, String script) throws SQLException {
        String before = compare(query);
        change(follower, script);
        assertThat(compare(query)).isNotEqualTo(before);
    }

    @Test
    void cachedQueryIsCheckedAgainAfterItsViewHasChanged() throws SQLException {
        compare("SELECT * FROM v");
        change(leader, "DROP VIEW v; CREATE VIEW v AS SELECT * FROM pragma_optimize(0x10002)");
        for (Connection connection : List.of(leader, follower)) {
            assertThatThrownBy(() -> rows(connection, "SELECT * FROM v"))
                    .hasMessageContaining("writes to the database through a view");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "BEGIN; %s; COMMIT", "BEGIN IMMEDIATE; %s; COMMIT", "BEGIN; %s; ROLLBACK; %1$s"})
    void commitsOptimizationOfFullTextIndex(String script) throws SQLException {
        change(leader, "CREATE VIRTUAL TABLE f USING fts4(x)");
        for (Connection connection : List.of(leader, follower)) {
            change(connection, "INSERT INTO f VALUES ('one'); INSERT INTO f VALUES ('two')");
            assertThat(compare(SEGMENTS)).doesNotEndWith("[1]");
            change(connection, script.formatted("SELECT optimize(f) FROM f LIMIT 1"));
            assertThat(compare(SEGMENTS)).endsWith("[1]");
        }
    }

    /** New statistics reload the schema, which reconnects a full-text table that may have buffered rows. */
    @ParameterizedTest
    @CsvSource({"fts4, COMMIT", "fts5, COMMIT", "fts4, ROLLBACK", "fts5, ROLLBACK"})
    void keepsBufferedFullTextRowsAcrossAnalyze(String module, String end) throws SQLException {
        String search = "SELECT rowid FROM f WHERE f MATCH 'word' ORDER BY rowid";
        change(leader, "CREATE VIRTUAL TABLE f USING " + module + "(x); INSERT INTO f VALUES ('word')");

        change(
                leader,
                "BEGIN IMMEDIATE; " + SKEW + "; INSERT INTO f VALUES ('word one'); ANALYZE; " + search
                        + "; INSERT INTO f VALUES ('word two'); " + search + "; " + end);

        change(follower, "INSERT INTO f(f) VALUES ('integrity-check')");
        compare(search);
    }

    @Test
    void readOnlyConnectionRejectsQueryThatWrites() throws SQLException {
        follower.setReadOnly(true);
        assertThatThrownBy(() -> rows(follower, "SELECT * FROM pragma_optimize(0x10002)"))
                .hasMessageContaining("read-only");
    }
}
