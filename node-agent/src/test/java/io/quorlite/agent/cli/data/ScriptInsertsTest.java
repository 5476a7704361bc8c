package io.quorlite.agent.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.sql.shell.Mode;
import io.quorlite.agent.sql.shell.Shell;
import io.quorlite.agent.sql.shell.ShellSettings;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.Session;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a script whose {@code INSERT} statements the shell merges behaves as in plain SQLite, where it merges
 * none.
 */
@Timeout(120)
class ScriptInsertsTest {
    private static final List<String> SCHEMAS = List.of(
            "CREATE TABLE t(a, b);",
            "CREATE TABLE t(a INTEGER PRIMARY KEY, b TEXT);",
            "CREATE TABLE t(a UNIQUE, b REAL CHECK (a <> 7000));",
            "CREATE TABLE t(a UNIQUE ON CONFLICT FAIL, b);",
            "CREATE TABLE t(a UNIQUE ON CONFLICT IGNORE, b);",
            "CREATE TABLE t(a PRIMARY KEY, b) WITHOUT ROWID;",
            "CREATE TABLE t(a INTEGER PRIMARY KEY, b REFERENCES t(a));",
            "CREATE TABLE t(a, b, c DEFAULT (changes() || ' ' || last_insert_rowid()));",
            "CREATE TABLE t(a, b, c); CREATE TRIGGER n AFTER INSERT ON t BEGIN UPDATE t SET c = total_changes() WHERE rowid = new.rowid; END;",
            "CREATE VIRTUAL TABLE t USING fts5(a, b);");

    private static final List<String> VALUES = List.of(
            "NULL",
            "-9223372036854775808",
            "1.5e-3",
            "+.25",
            "0x1F",
            "x'00ff'",
            "''",
            "'it''s; (Zoë), 😀'",
            "'),(1,2'",
            "CAST(x'610062' AS TEXT)",
            "replace('a\\n','\\n',char(10))",
            "1 /* ) */",
            "changes()",
            "(SELECT count(*) FROM t)");

    private static final List<String> OTHERS = List.of(
            "SELECT changes(), last_insert_rowid();",
            ".headers off",
            "INSERT INTO t(a,b) VALUES(1,2);",
            "INSERT INTO t(a,b) VALUES(7000,1);",
            "INSERT INTO t(a,b) VALUES(1,2,3);",
            "INSERT INTO t(a,b) VALUES(1 2,3);",
            "INSERT INTO t(a,b) VALUES(9000,1) RETURNING a;",
            "INSERT INTO t(a,b) VALUES(9001,1),(9002,1); -- two",
            "INSERT INTO t(a,b) VALUES(char(1,),2);");

    @TempDir
    static Path temp;

    private static MemberStore store;

    @BeforeAll
    static void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("data")));
    }

    @AfterAll
    static void close() {
        store.close();
    }

    private static Connection replicated(String name) throws SQLException {
        return store.databases().dataSource(name).getConnection();
    }

    /** Returns the output, the line of the first error, and the rows that the transaction has afterwards. */
    private static String outcome(Connection connection, String script) throws Exception {
        StringWriter out = new StringWriter();
        try (ClusterDatabase database = new ClusterDatabase(connection, () -> connection)) {
            Shell shell = shell(database, out);
            try {
                shell.run(script);
            } catch (AgentException e) {
                out.append(String.valueOf(e.getMessage()).replaceFirst("(?s):.*", "\n"));
            }
            shell(database, out).run("SELECT typeof(b), * FROM t;");
        }
        return out.toString();
    }

    static IntStream seeds() {
        int first = Integer.getInteger("script.first.seed", 0);
        return IntStream.range(first, first + Integer.getInteger("script.seeds", 60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomScriptHasTheSameOutcomeAsInSqlite(int seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        String schema = SCHEMAS.get(seed % SCHEMAS.size());
        StringBuilder script = new StringBuilder(schema).append("\nBEGIN;\n");
        for (int row = 1; row <= 60; row++) {
            String value = schema.contains("REFERENCES")
                    ? Integer.toString(random.nextInt(30) == 0 ? row + 1 : 1)
                    : VALUES.get(random.nextInt(VALUES.size() - (random.nextInt(4) == 0 && row > 1 ? 0 : 2)));
            script.append("INSERT INTO t(a,b) VALUES(" + row + "," + value + ");\n");
            String other = random.nextInt(25) == 0 ? OTHERS.get(random.nextInt(OTHERS.size())) + "\n" : "";
            // In Quorlite, total_changes() stays the same during a statement.
            script.append(other.contains("-- two") && schema.contains("total_changes") ? "" : other);
        }
        script.append("SELECT changes(), last_insert_rowid();");

        assertThat(outcome(replicated("seed" + seed), script.toString()))
                .as("seed %d with %s", seed, schema)
                .isEqualTo(outcome(
                        DriverManager.getConnection("jdbc:sqlite::memory:?foreign_keys=on"), script.toString()));
    }

    @Test
    void longDumpNeedsFewStatementsAndNamesTheLineOfItsError() throws Exception {
        StringBuilder script = new StringBuilder("CREATE TABLE t(a UNIQUE, b);\nBEGIN;\n");
        for (int row = 1; row <= 10_000; row++) {
            script.append("INSERT INTO t VALUES(" + (row == 9_990 ? 1 : row) + ",'" + "x".repeat(40) + "');\n");
        }
        Connection connection = replicated("long");
        AtomicInteger statements = new AtomicInteger();
        Connection counting = (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    statements.addAndGet(method.getName().endsWith("Statement") ? 1 : 0);
                    return method.invoke(connection, arguments);
                });

        assertThat(outcome(counting, script.toString()).lines())
                .hasSize(9_990)
                .first()
                .asString()
                .endsWith("9992");
        assertThat(statements.get()).isLessThan(2_500);
    }

    /** In one statement, a row that adopts an orphan cancels another row's violation. */
    @Test
    void rowWithoutAParentFailsAlthoughALaterRowAdoptsAnOrphan() throws Exception {
        String script = """
                PRAGMA foreign_keys=OFF;
                CREATE TABLE p(id INTEGER PRIMARY KEY); CREATE TABLE t(a INTEGER PRIMARY KEY, b REFERENCES p);
                CREATE TABLE c(t REFERENCES t); INSERT INTO p VALUES(1); INSERT INTO c VALUES(5);
                PRAGMA foreign_keys=ON; BEGIN;
                """
                + IntStream.rangeClosed(1, 12)
                        .mapToObj(row -> "INSERT INTO t VALUES(" + row + "," + (row == 3 ? 99 : 1) + ");\n")
                        .collect(Collectors.joining());

        assertThat(outcome(replicated("orphan"), script)).isEqualTo("line 7\ninteger,1,1\ninteger,2,1\n");
    }

    @Test
    void failedRowOfAStrictTableLeavesEachEarlierRowOnce() throws Exception {
        String script = "CREATE TABLE t(a INT, b INT) STRICT;\nBEGIN;\n" + "INSERT INTO t VALUES(1,2);\n".repeat(11)
                + "INSERT INTO t VALUES(1,'x');\n" + "INSERT INTO t VALUES(1,2);\n".repeat(10);

        assertThat(outcome(replicated("strict"), script)).isEqualTo("line 14\n" + "integer,1,2\n".repeat(11));
    }

    @Test
    void errorThatEndsAMergedStatementNamesItsLinesAndPreventsTheCommit() throws Exception {
        Connection connection = replicated("full");
        String script = "CREATE TABLE t(a, b);\nBEGIN;\n" + "INSERT INTO t VALUES(1,2);\n".repeat(20) + "COMMIT;";

        assertThat(outcome(failingAfterMergedRows(connection, "53100"), script)).startsWith("lines 3 to 21\n");
        assertThat(outcome(replicated("full"), "")).isEmpty();
    }

    @Test
    void rowsThatAFailedMergedStatementLeavesAreNotInsertedTwice() throws Exception {
        String script = "CREATE TABLE t(a, b);\nBEGIN;\n" + "INSERT INTO t VALUES(1,2);\n".repeat(20) + "COMMIT;";

        assertThat(outcome(failingAfterMergedRows(replicated("partial"), "22018"), script))
                .isEqualTo("integer,1,2\n".repeat(20));
    }

    /** Returns a connection on which a statement with several rows inserts them, and then fails. */
    private static Connection failingAfterMergedRows(Connection connection, String sqlState) {
        ClassLoader loader = ScriptInsertsTest.class.getClassLoader();
        return (Connection) Proxy.newProxyInstance(
                loader, new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    Object made = method.invoke(connection, arguments);
                    if (!method.getName().equals("createStatement")) {
                        return made;
                    }
                    return Proxy.newProxyInstance(
                            loader, new Class<?>[] {Statement.class}, (statement, call, values) -> {
                                Object result = call.invoke(made, values);
                                if (call.getName().equals("execute")
                                        && values[0].toString().contains("),(")) {
                                    throw new SQLException("injected", sqlState);
                                }
                                return result;
                            });
                });
    }

    @Test
    void invalidRowGetsItsOwnError() throws Exception {
        try (Connection connection = replicated("invalid");
                Statement statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.execute("INSERT INTO missing VALUES(1 2)"))
                    .hasMessageContaining("syntax error");
        }
    }

    @Test
    void interruptionBetweenWaitingStatementsPreventsTheCommit() throws Exception {
        Connection connection = replicated("interrupted");
        AtomicReference<Shell> shell = new AtomicReference<>();
        AtomicInteger statements = new AtomicInteger();
        Connection interrupting = (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("createStatement") && statements.incrementAndGet() == 20) {
                        requireNonNull(shell.get()).cancel();
                    }
                    return method.invoke(connection, arguments);
                });
        String script = "CREATE TABLE t(a UNIQUE ON CONFLICT IGNORE);\nBEGIN;\n"
                + "INSERT INTO t VALUES(1);\n".repeat(50) + "COMMIT;";

        try (ClusterDatabase database = new ClusterDatabase(interrupting, () -> interrupting)) {
            shell.set(shell(database, new StringWriter()));
            assertThatThrownBy(() -> requireNonNull(shell.get()).run(script)).hasMessageContaining("interrupted");
            assertThat(connection.unwrap(Session.class).inTransaction()).isTrue();
        }
    }

    @Test
    void statementsRunBeforeTheShellWaitsForTheRestOfALine() throws Exception {
        byte[] written = "CREATE TABLE t(a UNIQUE);\nBEGIN;\nINSERT INTO t VALUES(1);\nINSERT INTO t VALUES(1);\nINS"
                .getBytes(UTF_8);
        AtomicBoolean waited = new AtomicBoolean();
        InputStream pipe = new ByteArrayInputStream(written) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                waited.compareAndSet(false, available() == 0);
                return super.read(buffer, offset, length);
            }
        };
        Connection connection = replicated("pipe");

        try (ClusterDatabase database = new ClusterDatabase(connection, () -> connection)) {
            assertThatThrownBy(() -> shell(database, new StringWriter()).run(pipe, "UTF-8"))
                    .hasMessageStartingWith("line 4");
        }
        assertThat(waited).isFalse();
    }

    private static Shell shell(ClusterDatabase database, StringWriter out) {
        return new Shell(database, new PrintWriter(out, true), ShellSettings.forPipe(Mode.CSV, false), () -> false);
    }
}
