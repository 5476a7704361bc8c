package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the state that a connection has to itself in sqlite-jdbc, although a member shares its SQLite connections. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class ConnectionStateTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static final AtomicInteger DATABASES = new AtomicInteger();

    private final String name = "test" + DATABASES.incrementAndGet();

    /** Connects through a follower, so that the connection's settings also cross the network. */
    private Connection connect() throws SQLException {
        return cluster.follower().store().databases().dataSource(name).getConnection();
    }

    /** A query of 500 rows that take several pages. */
    private static final String LARGE =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500) SELECT i, zeroblob(6000) FROM n";

    private static int count(ResultSet rows) throws SQLException {
        int count = 0;
        while (rows.next()) {
            count++;
        }
        return count;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resultSetKeepsItsRowsAcrossCommits(boolean readOnly) throws SQLException {
        try (Connection connection = connect();
                Connection other = connect()) {
            run(other, "CREATE TABLE t AS " + LARGE);
            connection.setReadOnly(readOnly);
            connection.setAutoCommit(false);
            ResultSet first = connection.createStatement().executeQuery("SELECT * FROM t");
            ResultSet second = connection.createStatement().executeQuery("SELECT * FROM t");
            connection.commit();
            run(other, "DELETE FROM t");

            assertThat(rows(connection, "SELECT count(*) FROM t")).containsExactly("0");
            assertThat(count(first)).isEqualTo(500);
            connection.rollback();
            assertThat(count(second)).isEqualTo(500);
        }
    }

    @Test
    void conflictClosesResultSetsOfItsTransaction() throws SQLException {
        try (Connection connection = connect();
                Connection other = connect()) {
            run(other, "CREATE TABLE t AS " + LARGE);
            connection.setAutoCommit(false);
            ResultSet open = connection.createStatement().executeQuery("SELECT * FROM t");
            run(other, "DELETE FROM t");

            assertThat(failure(connection, "DELETE FROM t").getSQLState()).isEqualTo("40001");
            assertThatThrownBy(() -> count(open)).hasMessageContaining("its transaction failed");
        }
    }

    @Test
    void unclosedResultSetsOfEndedTransactionsAreEvicted() throws SQLException {
        try (Connection connection = connect()) {
            connection.setAutoCommit(false);
            List<ResultSet> results = new ArrayList<>();
            for (int i = 0; i < 120; i++) {
                Statement statement = connection.createStatement();
                statement.setFetchSize(1);
                results.add(statement.executeQuery("VALUES (1), (2)"));
                connection.commit();
            }
            assertThatThrownBy(() -> count(results.get(103))).hasMessageContaining("more than 16 result sets");
            assertThat(count(results.get(104))).isEqualTo(2);
        }
    }

    @Test
    void idleTransactionsKeepTheirSnapshotsAndBlockNoReader() throws SQLException {
        List<Connection> idle = new ArrayList<>();
        try (Connection writer = connect()) {
            run(writer, "CREATE TABLE t(a)");
            for (int i = 0; i < 100; i++) {
                Connection connection = connect();
                idle.add(connection);
                run(connection, "BEGIN", "SELECT * FROM t");
            }
            run(writer, "INSERT INTO t VALUES (1)");
            assertThat(rows(writer, "SELECT * FROM t")).hasSize(1);
            for (Connection connection : idle) {
                assertThat(rows(connection, "SELECT * FROM t")).isEmpty();
            }
        } finally {
            for (Connection connection : idle) {
                connection.close();
            }
        }
    }

    @Test
    void totalChangesMatchesSqlite() throws SQLException {
        try (Connection connection = connect();
                Connection other = connect();
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            run(other, "CREATE TABLE other(a); INSERT INTO other VALUES (1)");
            for (String sql : List.of(
                    "CREATE TABLE t(a)",
                    "CREATE TABLE log(a)",
                    "CREATE TRIGGER logged AFTER INSERT ON t BEGIN INSERT INTO log VALUES (1); END",
                    "INSERT INTO t VALUES (1), (2)",
                    "BEGIN",
                    "UPDATE t SET a = changes()",
                    "ROLLBACK",
                    "INSERT INTO log VALUES (total_changes()) RETURNING a")) {
                assertThat(rows(connection, sql)).isEqualTo(rows(plain, sql));
                assertThat(rows(connection, "SELECT total_changes()"))
                        .as(sql)
                        .isEqualTo(rows(plain, "SELECT total_changes()"));
            }
        }
    }

    @Test
    void conditionalDropAfterReadWorksRepeatedly() throws SQLException {
        try (Connection connection = connect()) {
            for (int i = 0; i < 3; i++) {
                run(connection, "BEGIN; SELECT 1; DROP TABLE IF EXISTS t; CREATE TABLE t AS SELECT " + i + "; COMMIT");
            }
            assertThat(rows(connection, "SELECT * FROM t")).containsExactly("2");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM sqlite_master ORDER BY rowid",
                "SELECT m.rowid, m.* FROM main.sqlite_schema m",
                "SELECT * FROM 'sqlite_master'",
                "SELECT rowid FROM sqlite_temp_master"
            })
    void newDatabaseShowsNoInternalTable(String query) throws SQLException {
        try (Connection connection = connect()) {
            assertThat(rows(connection, query)).isEmpty();
            run(connection, "CREATE TABLE t(a)");
            assertThat(rows(connection, "SELECT * FROM sqlite_master ORDER BY rowid"))
                    .singleElement()
                    .asString()
                    .matches("table\\|t\\|t\\|\\d+\\|CREATE TABLE t\\(a\\)");
        }
    }
}
