package io.quorlite.internal.sql.routing;

import static io.quorlite.datastore.DatabasesTest.run;
import static io.quorlite.datastore.DatabasesTest.value;
import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.TestSqlClient;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An embedding application with a small stack runs statements that make SQLite recurse deeply. A regression crashes the
 * JVM.
 */
@Timeout(120)
@Full
class DeepSqlTest {
    private static final long STACK_BYTES = 256 << 10;
    private static final String DEEP = "x" + "||x".repeat(989);
    private static final String ROWS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 40000) ";

    @TempDir
    Path temp;

    private MemberStore store;

    @BeforeEach
    void open() throws Exception {
        store = opened();
        get(store.databases().create("app"));
        run(store, "app", "CREATE TABLE t(x); INSERT INTO t VALUES ('a')");
    }

    private MemberStore opened() throws Exception {
        return MemberStore.open(
                DatastoreConfig.builder(temp.resolve("data")).name("one").build());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void runsDeepQueries() throws Exception {
        onSmallStack(() -> {
            assertThat(value(store, "app", "SELECT length(" + DEEP + ") FROM t"))
                    .isEqualTo(990L);
            assertThat(value(store, "app", ROWS + "SELECT upper_quartile(i) FROM n"))
                    .isEqualTo(30_000.5);
            assertThat(value(store, "app", "SELECT replicate('a', 20000) LIKE replicate('%a', 20000)"))
                    .isEqualTo(1L);
            assertThat(value(
                            store,
                            "app",
                            "WITH c0 AS (SELECT x FROM t)"
                                    + each(900, i -> ", c" + i + " AS (SELECT x FROM c" + (i - 1) + ")")
                                    + " SELECT x FROM c900"))
                    .isEqualTo("a");
            assertTooLarge("SELECT replicate('x', 4294967297)");
            assertTooLarge("SELECT padl('x', 4294967297)");
        });
    }

    @Test
    void runsDeepStatementsInTransactionAndInLaterPages() throws Exception {
        onSmallStack(() -> {
            try (Connection connection = store.databases().dataSource("app").getConnection();
                    Statement statement = connection.createStatement()) {
                try (ResultSet rows = statement.executeQuery(
                        ROWS + "SELECT iif(i < 40000, 0, replicate('a', 20000) LIKE replicate('%a', i / 2)) FROM n")) {
                    long matches = 0;
                    while (rows.next()) {
                        matches += rows.getLong(1);
                    }
                    assertThat(matches).isEqualTo(1);
                }
                connection.setAutoCommit(false);
                statement.executeQuery("SELECT " + DEEP + " FROM t").close();
                run(store, "app", "CREATE TABLE other(a)"); // so that the first write replays the query
                statement.executeUpdate("UPDATE t SET x = 'b'");
                statement.executeUpdate("UPDATE t SET x = length(" + DEEP + ")");
                connection.commit();
            }
            assertThat(value(store, "app", "SELECT x FROM t")).isEqualTo(990L);
        });
    }

    @Test
    void runsShortStatementsOnDeepSchemaAndReplaysThem() throws Exception {
        onSmallStack(() -> {
            assertThat(value(store, "app", "SELECT x FROM t")).isEqualTo("a");
            run(
                    store,
                    "app",
                    "CREATE VIEW v AS SELECT length(" + DEEP + ") FROM t; CREATE TABLE g(x CHECK (" + DEEP
                            + " <> ''), y AS (length(" + DEEP + ")));"
                            + " CREATE TABLE fired(a); CREATE TRIGGER f AFTER INSERT ON fired BEGIN INSERT INTO g SELECT x FROM t; END;"
                            + " CREATE TABLE k0(a PRIMARY KEY);"
                            + each(
                                    200,
                                    i -> "CREATE TABLE k" + i + "(a PRIMARY KEY REFERENCES k" + (i - 1)
                                            + " ON DELETE CASCADE);"));
            run(store, "app", "INSERT INTO fired VALUES (1)");
            run(store, "app", "DELETE FROM k0");
            assertThat(value(store, "app", "SELECT * FROM v")).isEqualTo(990L);
            store.databases().export("app", temp.resolve("export.db"));

            store.close();
            Files.move(temp.resolve("data/db/sql"), temp.resolve("lost"));
            store = opened();
            assertThat(TestSqlClient.awaitValues(store, "app", "SELECT y FROM g"))
                    .containsExactly(990L);
        });
    }

    @Test
    void rejectsStatementsThatWouldOverflowLargeStack() throws Exception {
        String terms = "+1".repeat(900);
        assertTooLarge("WITH c0(x) AS (SELECT 1)"
                + each(100, i -> ", c" + i + "(x) AS (SELECT x" + terms + " FROM c" + (i - 1) + ")")
                + " SELECT x FROM c100");
        assertTooLarge("CREATE TABLE g(c0" + each(100, i -> ", c" + i + " AS (c" + (i - 1) + terms + ")") + ")");
        assertTooLarge(each(50, i -> "CREATE VIEW v" + i + "(x) AS SELECT x" + terms + " FROM v" + (i - 1) + ";"));

        run(store, "app", "INSERT INTO t VALUES (0)" + each(11_000, i -> ", (1 + " + i + ")")); // long, but not deep
    }

    private void assertTooLarge(String sql) {
        assertThatThrownBy(() -> run(store, "app", sql))
                .isInstanceOfSatisfying(
                        SessionException.class,
                        e -> assertThat(e.sqlState()).isEqualTo(Condition.TOO_LARGE.sqlState()));
    }

    private static String each(int count, IntFunction<String> part) {
        return IntStream.rangeClosed(1, count).mapToObj(part).collect(Collectors.joining());
    }

    private interface Steps {
        void run() throws Exception;
    }

    private static void onSmallStack(Steps steps) throws Exception {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            steps.run();
            return true;
        });
        new Thread(null, task, "application", STACK_BYTES).start();
        task.get();
    }
}
