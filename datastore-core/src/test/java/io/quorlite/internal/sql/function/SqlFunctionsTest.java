package io.quorlite.internal.sql.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.testing.JdkSensitive;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.sqlite.SQLiteConnection;

/** Tests that the replaced functions behave like SQLite's, except for their machine-dependent inputs. */
@JdkSensitive
class SqlFunctionsTest {
    private static final long NOW = 1_790_000_123_456L; // 2026-09-21 14:15:23.456
    private static final List<String> NUMBERS = List.of(
            "NULL", "0", "1", "-1", "2", "0.5", "-0.75", "1e-9", "3.7", "60", "1e9", "'2'", "'0.5'", "'2x'", "x'32'");

    private final DeterministicContext circumstances = new DeterministicContext();
    private Connection connection;
    private Connection plain;
    private SqlFunctions functions;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        plain = DriverManager.getConnection("jdbc:sqlite::memory:");
        functions = SqlFunctions.on(connection, circumstances);
        circumstances.setForWrite(NOW, new SeededRandom(7), 0, false);
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
        functions.close();
        plain.close();
    }

    @Test
    void stepLimitDoesNotFailACommittedLogEntry() throws SQLException {
        String call = "length(unhex(hex(zeroblob(10000)), printf('%.20000c', '-')))";
        StatementLimits limits = new StatementLimits((SQLiteConnection) connection);
        circumstances.setLimits(limits, () -> false);

        limits.setApplyingLog(true);
        assertThat(ask(call)).isEqualTo(10_000);
        limits.setApplyingLog(false);
        assertThatThrownBy(() -> ask(call)).hasMessageContaining("unhex() is limited to");
    }

    @Test
    void currentTimeIsStatementTimestamp() throws SQLException {
        assertThat(ask("CURRENT_TIMESTAMP")).isEqualTo("2026-09-21 14:15:23");
        assertThat(ask("CURRENT_DATE || ' ' || CURRENT_TIME")).isEqualTo("2026-09-21 14:15:23");
        assertThat(ask("datetime() || date('NOW', '+1 month') || time('now', 'subsec')"))
                .isEqualTo("2026-09-21 14:15:232026-10-2114:15:23.456");
        assertThat(ask("datetime('subsec', '-1 day')")).isEqualTo("2026-09-20 14:15:23.456");
        assertThat(ask("unixepoch('now')")).isEqualTo(1_790_000_123);
        assertThat(ask("round((julianday() - 2440587.5) * 86400000)")).isEqualTo((double) NOW);
        assertThat(ask("strftime('%s %f')")).isEqualTo("1790000123 23.456");
        assertThat(ask("timediff('now', '2026-09-21')")).isEqualTo("+0000-00-00 14:15:23.456");
    }

    @Test
    void currentTimeAsBlobIsStatementTimestamp() throws SQLException {
        assertThat(ask("datetime(CAST('now' AS BLOB))")).isEqualTo("2026-09-21 14:15:23");
    }

    @Test
    void modeHas32BitsOnlyIfEveryMemberRunsTheStatement() throws SQLException {
        assertThat(ask("mode(5000000000)")).isEqualTo(5_000_000_000L);
        circumstances.setForWrite(NOW, new SeededRandom(7), 0, true);
        assertThat(ask("mode(5000000000)")).isEqualTo((int) 5_000_000_000L);
    }

    @Test
    void explicitTimesMatchSqlite() throws SQLException {
        for (String time : List.of(
                "'2024-02-29 23:59:59.999'",
                "'nonsense'",
                "NULL",
                "2460000.5",
                "1700000000",
                "'12:30'",
                "x'32'",
                "''")) {
            for (String then : List.of(
                    "",
                    ", '+1 year'",
                    ", 'unixepoch'",
                    ", 'auto', 'weekday 2'",
                    ", 'start of month', 'nonsense'",
                    ", NULL")) {
                for (String function : List.of("date", "time", "datetime", "julianday", "unixepoch")) {
                    assertSame(function + "(" + time + then + ")");
                }
                assertSame("strftime('%Y %j %W %J %H:%M:%f', " + time + then + ")");
            }
            assertSame("timediff(" + time + ", '2020-01-31')");
        }
    }

    @Test
    void mathFunctionsMatchSqliteWithinRounding() throws SQLException {
        for (PureMath function : PureMath.values()) {
            for (String x : NUMBERS) {
                for (String y : function.arguments() == 2 ? NUMBERS : List.of("")) {
                    assertClose(function + "(" + x + (y.isEmpty() ? "" : ", " + y) + ")");
                }
            }
        }
        for (String base : NUMBERS) {
            if (base.matches("'?0\\.5'?|1e-9")) {
                // SQLite has a result since 3.55, but stored indexes on this expression contain NULL.
                assertThat(ask("log(" + base + ", 8)")).isNull();
            } else {
                assertClose("log(" + base + ", 8)");
            }
        }
        assertThat(ask("log2(1024)")).isEqualTo(10.0);
    }

    @Test
    void randomFunctionsAreDeterminedBySeed() throws SQLException {
        String drawn = "random() || ' ' || hex(randomblob(9)) || ' ' || uuid()";
        Object first = ask(drawn);
        Object second = ask(drawn);
        circumstances.setForWrite(NOW, new SeededRandom(7), 0, false);

        assertThat(ask(drawn)).isEqualTo(first).isNotEqualTo(second);
        assertThat((String) ask("uuid()"))
                .matches("[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}");
        assertThat(ask("length(randomblob(-3)) + length(randomblob('20'))")).isEqualTo(21);
        assertThatThrownBy(() -> ask("randomblob(1000000000)")).hasMessageContaining("is limited to 16777216 bytes");
        assertThatThrownBy(() -> ask("random(1)")).hasMessageContaining("wrong number of arguments");
    }

    /** The replacements apply everywhere without rewriting any SQL. */
    @Test
    void replacementsWorkInDefaultsTriggersIndexesAndGeneratedColumns() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(
                    "CREATE TABLE t(a DEFAULT CURRENT_TIMESTAMP, b DEFAULT (random()), c AS (exp(1)), d)");
            statement.executeUpdate("CREATE INDEX i ON t(date(a))");
            statement.executeUpdate("CREATE TRIGGER r AFTER INSERT ON t BEGIN UPDATE t SET d = datetime('now'); END");
            statement.executeUpdate("INSERT INTO t(d) VALUES (1)");
        }
        long drawn = new SeededRandom(7).getAsLong();
        assertThat(ask("(SELECT a || b || d FROM t WHERE date(a) = '2026-09-21')"))
                .isEqualTo("2026-09-21 14:15:23" + (drawn < 0 ? -(drawn & Long.MAX_VALUE) : drawn)
                        + "2026-09-21 14:15:23");
    }

    @Test
    void rejectsLocalTimeOnlyIfEveryMemberRunsTheStatement() throws SQLException {
        assertSame("datetime('2024-01-01', 'localtime') || datetime('2024-01-01', 'utc')");
        circumstances.setForWrite(NOW, new SeededRandom(7), 0, true);
        assertThatThrownBy(() -> ask("datetime('now', 'localtime')"))
                .hasMessageContaining("the 'localtime' modifier is not supported in a replicated statement");
        assertThatThrownBy(() -> ask("datetime('2024-01-01', 'UTC')"))
                .hasMessageContaining("the 'utc' modifier is not supported in a replicated statement");
    }

    @Test
    void rejectsCurrentTimeInIndex() throws SQLException {
        circumstances.setForWrite(NOW, new SeededRandom(7), TimeFunction.DATE.bit(), false);
        assertThatThrownBy(() -> ask("date('now')"))
                .hasMessageContaining("non-deterministic use of date() in an index");
        assertThat(ask("date('2024-01-01') || time('now')")).isEqualTo("2024-01-0114:15:23");

        circumstances.setForQuery(NOW, new SeededRandom(7));
        assertSame("datetime('2024-01-01', 'localtime')");
    }

    private void assertSame(String expression) throws SQLException {
        assertThat(ask(expression)).as(expression).isEqualTo(ask(plain, expression));
    }

    private void assertClose(String expression) throws SQLException {
        Object expected = ask(plain, expression);
        Object actual = ask(expression);
        if (expected instanceof Double number && Double.isFinite(number)) {
            assertThat((Double) actual).as(expression).isCloseTo(number, within(Math.abs(number) * 1e-14 + 1e-300));
        } else {
            assertThat(actual).as(expression).isEqualTo(expected);
        }
    }

    private Object ask(String expression) throws SQLException {
        return ask(connection, expression);
    }

    private static Object ask(Connection asked, String expression) throws SQLException {
        try (Statement statement = asked.createStatement();
                ResultSet row = statement.executeQuery("SELECT " + expression)) {
            return row.getObject(1);
        }
    }
}
