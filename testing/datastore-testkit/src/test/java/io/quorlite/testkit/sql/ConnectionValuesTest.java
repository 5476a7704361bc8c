package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.Seeds;
import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestMember;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that values of a connection do not depend on which pooled SQLite connection serves a statement. */
@RealTime
@Full
class ConnectionValuesTest {
    @RegisterExtension
    static final ClusterExtension CLUSTER = ClusterExtension.ofThree();

    /** Returns for each step of a seeded script whether {@code data_version} has changed. */
    private static List<String> versionChanges(Callable<Connection> connect, String query) throws Exception {
        List<String> changes = new ArrayList<>();
        try (Connection own = connect.call();
                Connection other = connect.call();
                Connection reader = connect.call()) {
            run(other, "CREATE TABLE IF NOT EXISTS t(x)");
            reader.setAutoCommit(false);
            Random random = new Random(Seeds.first());
            List<String> before = rows(own, query);
            for (int i = 0; i < 60; i++) {
                int step = random.nextInt(6);
                switch (step) {
                    case 0 -> run(own, "INSERT INTO t VALUES (1)");
                    case 1 -> run(other, "INSERT INTO t VALUES (1)");
                    case 2 -> run(reader, "SELECT * FROM t");
                    case 3 -> reader.commit();
                    case 4 -> run(other, "BEGIN", "INSERT INTO t VALUES (1)", "ROLLBACK");
                    default -> {
                        run(own, "BEGIN", query, "INSERT INTO t VALUES (1)");
                        assertThat(rows(own, query)).isEqualTo(before);
                        run(own, "COMMIT");
                    }
                }
                List<String> now = rows(own, query);
                changes.add(step + (now.equals(before) ? " same" : " changed"));
                before = now;
            }
        }
        return changes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"PRAGMA data_version", "SELECT data_version FROM pragma_data_version"})
    void dataVersionChangesAsInSqlite(String query, @TempDir Path folder) throws Exception {
        List<String> expected = versionChanges(
                () -> DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("db") + "?journal_mode=wal"), query);
        for (TestMember member : List.of(CLUSTER.leader(), CLUSTER.follower())) {
            assertThat(versionChanges(member.store().databases().dataSource("version")::getConnection, query))
                    .isEqualTo(expected);
        }
    }

    private static Map<String, List<String>> pragmas(Connection sql) throws SQLException {
        Map<String, List<String>> values = new TreeMap<>();
        for (String name :
                rows(sql, "SELECT name FROM pragma_pragma_list WHERE name NOT IN ('optimize', 'incremental_vacuum')")) {
            try {
                values.put(name, rows(sql, "PRAGMA " + name));
            } catch (SQLException refused) {
                values.put(name, List.of(refused.getSQLState()));
            }
        }
        return values;
    }

    @Test
    void pragmasAreEqualOnReadAndWriteConnections() throws SQLException {
        try (Connection sql =
                CLUSTER.leader().store().databases().dataSource("pragmas").getConnection()) {
            run(sql, "CREATE TABLE t(x)", "SELECT * FROM pragma_table_info('t')");
            Map<String, List<String>> reading = pragmas(sql);
            run(sql, "BEGIN", "INSERT INTO t VALUES (1)");
            Map<String, List<String>> writing = pragmas(sql);
            // These two lists include internal functions, and modules that SQLite adds at their first use.
            reading.keySet().removeAll(Set.of("function_list", "module_list"));
            assertThat(reading.keySet())
                    .hasSizeGreaterThan(50)
                    .filteredOn(name -> !Objects.equals(reading.get(name), writing.get(name)))
                    .isEmpty();
        }
    }

    @Test
    void unrequestedKeyIsNeverThatOfAnotherStatement() throws SQLException {
        try (Connection connection =
                        CLUSTER.leader().store().databases().dataSource("keys").getConnection();
                Statement first = connection.createStatement();
                Statement second = connection.createStatement()) {
            run(connection, "CREATE TABLE t(id INTEGER PRIMARY KEY)");
            connection.setAutoCommit(false);
            first.executeUpdate("INSERT INTO t VALUES (1)");
            second.executeUpdate("INSERT INTO t VALUES (2)");
            run(connection, "SELECT * FROM t");

            assertThatThrownBy(first::getGeneratedKeys).hasMessageContaining("use RETURN_GENERATED_KEYS");
            ResultSet key = second.getGeneratedKeys();
            assertThat(key.next()).isTrue();
            assertThat(key.getLong(1)).isEqualTo(2);
        }
    }
}
