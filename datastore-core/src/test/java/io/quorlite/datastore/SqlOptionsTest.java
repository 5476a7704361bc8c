package io.quorlite.datastore;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the statement timeout, and an application's SQL functions and collations. */
class SqlOptionsTest {
    private static final String NUMBERS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) ";

    @TempDir
    Path temp;

    private static DatastoreConfig.Builder withExtensions(DatastoreConfig.Builder config) {
        return config.sqlFunction(
                        "shout",
                        1,
                        true,
                        arguments -> String.valueOf(arguments.get(0)).toUpperCase(Locale.ROOT))
                .sqlCollation("folded", String.CASE_INSENSITIVE_ORDER);
    }

    @Test
    @Full
    @RealTime
    void functionsAndCollationsWorkOnEveryMemberAndAfterRestore() throws Exception {
        Path backup = temp.resolve("backup");
        try (LoopbackCluster cluster = new LoopbackCluster(temp, SqlOptionsTest::withExtensions).startAll()) {
            try (Connection connection = connect(cluster.member(cluster.follower()))) {
                execute(connection, "CREATE TABLE person(name TEXT COLLATE folded UNIQUE, loud TEXT)");
                execute(connection, "CREATE INDEX by_shout ON person(shout(name))");
                execute(connection, "INSERT INTO person VALUES ('Émile', shout('é')), ('ann', shout('a'))");
            }
            int next = cluster.follower();
            MemberStore successor = cluster.member(next);
            LoopbackCluster.get(cluster.member(cluster.leader())
                    .transferLeadership(successor.status().replication().memberId()));
            await("the new leader", () -> cluster.leader() == next);
            try (Connection connection = connect(successor)) {
                execute(connection, "INSERT INTO person VALUES ('Bob', shout('b'))");
                execute(connection, "VACUUM");
            }
            for (MemberStore member : cluster.members()) {
                checkPersons(member);
            }
            cluster.member(cluster.follower()).backup(backup);
            successor.restoreCluster(backup, true, sentBytes -> {});
            for (MemberStore member : cluster.members()) {
                await("the restored database", () -> isReadable(member));
                checkPersons(member);
            }
        }
        DatastoreConfig restored = withExtensions(DatastoreConfig.builder(temp.resolve("restored")))
                .build();
        MemberStore.restore(backup, restored);
        try (MemberStore store = MemberStore.open(restored);
                Connection connection = connect(store)) {
            checkPersons(store);
            execute(connection, "INSERT INTO person VALUES ('cy', shout('c'))");
            assertThat(column(connection, "SELECT loud FROM person INDEXED BY by_shout WHERE shout(name) = 'CY'"))
                    .containsExactly("C");
        }
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(restored.directory()));
                Connection connection = connect(store)) {
            assertThatThrownBy(() -> execute(connection, "INSERT INTO person(name) VALUES ('di')"))
                    .hasMessageMatching("(?s).*(folded|shout).*");
            execute(connection, "CREATE TABLE other AS SELECT 1");
            assertThat(column(connection, "SELECT * FROM other")).containsExactly("1");
        }
    }

    private static boolean isReadable(MemberStore store) {
        try (Connection connection = connect(store)) {
            return !column(connection, "SELECT count(*) FROM person").isEmpty();
        } catch (SQLException notYet) {
            return false;
        }
    }

    private static void checkPersons(MemberStore store) throws SQLException {
        try (Connection connection = connect(store)) {
            assertThat(column(connection, "SELECT name || loud FROM person ORDER BY name"))
                    .containsExactly("annA", "BobB", "ÉmileÉ");
            assertThat(column(connection, "SELECT name FROM person INDEXED BY by_shout WHERE shout(name) = 'ÉMILE'"))
                    .containsExactly("Émile");
            assertThat(column(connection, "PRAGMA integrity_check")).containsExactly("ok");
            assertThatThrownBy(() -> execute(connection, "INSERT INTO person(name) VALUES ('éMILE')"))
                    .hasMessageContaining("UNIQUE");
        }
    }

    @Test
    void convertsArgumentsAndResults() throws Exception {
        List<Object> results = List.of(7, (short) 8, 1.5f, true, BigDecimal.ONE);
        DatastoreConfig config = DatastoreConfig.builder(temp)
                .sqlFunction("same", 1, true, arguments -> arguments.get(0))
                .sqlFunction(
                        "result", 1, true, arguments -> results.get(Integer.parseInt(String.valueOf(arguments.get(0)))))
                .sqlFunction("reverse", SqlOptions.Function.ANY_ARGUMENT_COUNT, true, List::size)
                .sqlFunction(
                        "lower",
                        1,
                        true,
                        arguments -> String.valueOf(arguments.get(0)).toLowerCase(Locale.ROOT))
                .build();
        try (MemberStore store = MemberStore.open(config);
                Connection connection = connect(store)) {
            for (String value : List.of("NULL", "9223372036854775807", "1.5", "''", "'é😀'", "X''", "X'00FF'")) {
                assertThat(column(connection, "SELECT quote(same(" + value + "))"))
                        .containsExactly(value);
            }
            assertThat(column(connection, "SELECT quote(result(column1)) FROM (VALUES (0), (1), (2), (3))"))
                    .containsExactly("7", "8", "1.5", "1");
            assertThatThrownBy(() -> execute(connection, "SELECT result(4)"))
                    .hasMessageContaining("returned a java.math.BigDecimal");
            assertThat(column(connection, "SELECT reverse() || reverse(1, 2, 3) || lower('É')"))
                    .containsExactly("03é");
        }
    }

    @Test
    void functionThatThrowsFailsOnlyItsStatement() throws Exception {
        DatastoreConfig config = DatastoreConfig.builder(temp)
                .sqlFunction("parse", 1, false, arguments -> Long.parseLong(String.valueOf(arguments.get(0))))
                .build();
        try (MemberStore store = MemberStore.open(config);
                Connection connection = connect(store)) {
            execute(connection, "CREATE TABLE t(x)");
            assertThatThrownBy(() -> execute(connection, "CREATE INDEX i ON t(parse(x))"))
                    .hasMessageContaining("non-deterministic");
            assertThatThrownBy(() -> execute(connection, "SELECT parse('x')"))
                    .hasMessageContaining("function parse failed: java.lang.NumberFormatException");
            connection.setAutoCommit(false);
            execute(connection, "INSERT INTO t VALUES (parse('1'))");
            assertThatThrownBy(() -> execute(connection, "INSERT INTO t VALUES (parse('2')), (parse('x'))"))
                    .hasMessageContaining("function parse failed");
            connection.commit();
            assertThat(column(connection, "SELECT x FROM t")).containsExactly("1");
        }
    }

    @Test
    void collationThatThrowsFailsOnlyItsStatement() throws Exception {
        AtomicBoolean broken = new AtomicBoolean();
        Comparator<String> numeric = Comparator.comparingInt(text -> Integer.parseInt(broken.get() ? "broken" : text));
        try (MemberStore store = MemberStore.open(DatastoreConfig.builder(temp)
                        .sqlCollation("number", numeric)
                        .build());
                Connection connection = connect(store)) {
            execute(connection, "CREATE TABLE t(x TEXT COLLATE number UNIQUE)");
            execute(connection, "INSERT INTO t VALUES ('10'), ('9')");
            List<String> failing = List.of(
                    "SELECT 'x' = '1' COLLATE number",
                    "SELECT column1 = '1' COLLATE number FROM (VALUES ('1'), ('2'), ('x'))",
                    "INSERT INTO t VALUES ('x')",
                    "INSERT OR REPLACE INTO t VALUES ('x')", // would replace a row if the strings counted as equal
                    "INSERT OR IGNORE INTO t VALUES ('1'), ('x')",
                    "DELETE FROM t WHERE x = 'x'");
            checkCollationFails(connection, failing);
            execute(
                    connection,
                    "ANALYZE"); // now the query planner calls the collation too, while it prepares a statement
            checkCollationFails(connection, List.of("SELECT * FROM t WHERE x > 'x'", "DELETE FROM t WHERE x > 'x'"));
            connection
                    .prepareStatement("DELETE FROM t WHERE x > 'y'")
                    .getParameterMetaData(); // prepared, but never run
            connection.setAutoCommit(false);
            execute(connection, "INSERT INTO t VALUES ('8')");
            checkCollationFails(connection, failing);
            connection.commit();
            connection.setAutoCommit(true);

            broken.set(true);
            checkCollationFails(connection, List.of("REINDEX", "VACUUM"));
            broken.set(false);

            execute(connection, "INSERT INTO t VALUES ('11')");
            assertThat(column(connection, "SELECT x FROM t ORDER BY x")).containsExactly("8", "9", "10", "11");
            assertThat(column(connection, "PRAGMA integrity_check")).containsExactly("ok");
        }
    }

    private static void checkCollationFails(Connection connection, List<String> statements) {
        for (String sql : statements) {
            assertThatThrownBy(() -> execute(connection, sql), "%s", sql)
                    .hasMessageContaining("collation number failed: java.lang.NumberFormatException");
        }
    }

    @Test
    @Full
    void statementWithTooManyComparisonsFailsBeforeTheHeapIsExhausted() throws Exception {
        // Each comparison retains two strings of 100 kB, so all of them together would not fit into the heap.
        long comparisons = Runtime.getRuntime().maxMemory() / 100_000;
        String query = NUMBERS
                + "SELECT count(*) FROM n WHERE (i || hex(zeroblob(50000))) = hex(zeroblob(50000)) COLLATE folded";
        try (MemberStore store = MemberStore.open(
                        withExtensions(DatastoreConfig.builder(temp)).build());
                Connection connection = connect(store)) {
            assertThatThrownBy(() -> execute(connection, query.formatted(comparisons)))
                    .hasMessageContaining("collation folded need more than");
            assertThat(column(connection, query.formatted(20))).containsExactly("0");
        }
    }

    @Test
    @Full // waits for the idle limit of the write lock
    void replayNeverCommitsAnotherValueThanTheClientReceived() throws Exception {
        AtomicLong calls = new AtomicLong();
        DatastoreConfig config = DatastoreConfig.builder(temp)
                .sqlFunction("ticket", 0, false, arguments -> calls.incrementAndGet())
                .build();
        try (MemberStore store = MemberStore.open(config);
                Connection first = connect(store);
                Connection second = connect(store)) {
            execute(first, "CREATE TABLE t(x)");
            first.setAutoCommit(false);
            assertThat(column(first, "INSERT INTO t VALUES (ticket()) RETURNING x"))
                    .containsExactly("1");
            execute(second, "INSERT INTO t VALUES (0)"); // preempts the first transaction
            assertThatThrownBy(first::commit)
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));
            assertThat(column(second, "SELECT x FROM t")).containsExactly("0");
        }
    }

    @Test
    void cancelsWriteStatementAfterTheConfiguredTimeout() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.builder(temp)
                        .sqlStatementTimeout(Duration.ofMillis(50))
                        .build());
                Connection connection = connect(store)) {
            execute(connection, "CREATE TABLE t(x)");
            assertThatThrownBy(() -> execute(
                            connection, NUMBERS.formatted(100_000_000) + "INSERT INTO t SELECT count(*) FROM n"))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("57014"));
            assertThat(column(connection, "SELECT count(*) FROM t")).containsExactly("0");
        }
    }

    @Test
    void rejectsInvalidOptions() {
        assertThatThrownBy(() -> DatastoreConfig.builder(temp)
                        .sqlStatementTimeout(Duration.ZERO)
                        .build())
                .hasMessageContaining("1 ms to 365 days");
        assertThatThrownBy(() -> DatastoreConfig.builder(temp)
                        .sqlStatementTimeout(Duration.ofDays(366))
                        .build())
                .hasMessageContaining("1 ms to 365 days");
        assertThatThrownBy(() -> DatastoreConfig.builder(temp).sqlFunction("a b", 0, true, List::size))
                .hasMessageContaining("'a b'");
        assertThatThrownBy(() -> DatastoreConfig.builder(temp).sqlFunction("f", -2, true, List::size))
                .hasMessageContaining("argument count");
        assertThatThrownBy(() -> DatastoreConfig.builder(temp).sqlFunction("Changes", 0, true, List::size))
                .hasMessageContaining("cannot be replaced");
        assertThatThrownBy(() -> DatastoreConfig.builder(temp).sqlCollation("NOCASE", String::compareTo))
                .hasMessageContaining("cannot be replaced");
        assertThatThrownBy(() -> withExtensions(DatastoreConfig.builder(temp))
                        .sqlFunction("SHOUT", 1, true, List::size)
                        .build())
                .hasMessageContaining("registered twice");
        assertThatThrownBy(() -> withExtensions(DatastoreConfig.builder(temp))
                        .sqlCollation("Folded", String::compareTo)
                        .build())
                .hasMessageContaining("registered twice");
    }

    private static Connection connect(MemberStore store) throws SQLException {
        return store.databases().dataSource("app").getConnection();
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns the first column of a query's rows, as text. */
    static List<String> column(Connection connection, String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
