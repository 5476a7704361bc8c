package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a decimal parameter is exact text for a TEXT column, and otherwise a number that comes back. */
@Timeout(120)
@SafetyVerdict
class NumericParametersTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.of(1, settings -> settings);

    private static final BigDecimal LONG = new BigDecimal("12345678901234567.890");
    private static final BigDecimal SHORT = new BigDecimal("10.50");

    /** Statements that store each {@code ?} in the column {@code v} of a table that has the row 1. */
    private static final List<String> WRITES = List.of(
            "INSERT INTO t(v) VALUES (?)",
            "INSERT INTO t VALUES (2, 'a', ?), (3, 'b', ?), (4, 'c', ?)",
            "INSERT INTO t(v, id) VALUES (?, 2), (NULL, 3), (?, 4) RETURNING v",
            "REPLACE INTO t VALUES (1, 'a', ?)",
            "INSERT INTO t(id) VALUES (1) ON CONFLICT(id) DO UPDATE SET v = ?",
            "INSERT INTO t(id, v) VALUES (1, ?) ON CONFLICT(id) DO UPDATE SET v = excluded.v",
            "INSERT INTO t(id, v) SELECT id + 1, ? FROM t",
            "INSERT INTO t(id, v) SELECT 2, ? UNION ALL SELECT 3, ?",
            "INSERT INTO t(id, v) SELECT 2, ? UNION SELECT 3, ?",
            "INSERT INTO t(id, v) SELECT id + 1, ? FROM t ORDER BY w",
            "WITH n(a, b) AS MATERIALIZED (VALUES (2, ?), (3, ?)) INSERT INTO t(id, v) SELECT a, b FROM n",
            "INSERT INTO t(id, v) SELECT DISTINCT 2, ?",
            "UPDATE t SET v = ?",
            "UPDATE t SET w = 'a', v = coalesce(?, v) WHERE id = 1",
            "UPDATE t SET v = coalesce(v, ?)",
            "UPDATE t SET v = CASE id WHEN 1 THEN ? WHEN 2 THEN ? ELSE v END",
            "UPDATE t SET v = iif(id > 0, iif(id < 5, ?, 0), 1)",
            "UPDATE t SET v = (SELECT ?)",
            "UPDATE t SET (w, v) = ('a', ?)",
            "UPDATE t SET v = n.column2 FROM (VALUES (1, ?), (2, ?)) n WHERE id = n.column1");

    /** Queries that find the row whose {@code v} equals each {@code ?}. */
    private static final List<String> SEARCHES = List.of(
            "SELECT id FROM t WHERE v = ?",
            "SELECT id FROM t WHERE ? IS v",
            "SELECT id FROM t WHERE v IN (?, ?)",
            "SELECT id FROM t WHERE v IN (?, ?, ?, ?)",
            "SELECT id FROM t WHERE NOT v <> ? OR id = 9",
            "SELECT id FROM t WHERE v BETWEEN ? AND ?",
            "SELECT id FROM t WHERE (id, v) = (1, ?)",
            "SELECT id FROM t WHERE v = coalesce(?, 0)",
            "SELECT id FROM renamed WHERE amount = ?",
            "SELECT id FROM (SELECT id, v AS x FROM t LIMIT 5) WHERE x = ?",
            "SELECT a.id FROM t a LEFT JOIN t b ON b.v = ? WHERE b.id IS NOT NULL",
            "SELECT min(id) FROM t GROUP BY v HAVING v = ?",
            "SELECT CASE v WHEN ? THEN id END FROM t");

    private Connection connection;

    @BeforeEach
    void connect() throws SQLException {
        connection = cluster.leader().store().databases().dataSource("numbers").getConnection();
        connection.setAutoCommit(false);
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    /** Returns scripts that create the table {@code t}, with {@code %s} for the type of its column {@code v}. */
    static Stream<String> schemas() {
        String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, w TEXT, v %s)";
        return Stream.of(
                table,
                table + " STRICT",
                table + "; CREATE INDEX i ON t(v)",
                table + "; CREATE TRIGGER a BEFORE INSERT ON t BEGIN SELECT new.v; END;"
                        + " CREATE TRIGGER b AFTER UPDATE ON t BEGIN SELECT new.v; END",
                "CREATE TABLE t(id INT PRIMARY KEY DEFAULT 7, w TEXT, v %s) WITHOUT ROWID",
                "CREATE TABLE t(id INTEGER PRIMARY KEY, g INT AS (id + 1), w TEXT, v %s CHECK (v <> 'x')) STRICT");
    }

    private void create(String schema, String type) throws SQLException {
        connection.rollback();
        run(connection, schema.formatted(type), "INSERT INTO t(id) VALUES (1)");
        run(connection, "CREATE VIEW renamed AS SELECT id, v AS amount FROM t");
    }

    /** Binds {@code value} to every parameter, and returns the first column of the result. */
    private List<String> bind(String sql, Object value) throws SQLException {
        List<String> found = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = statement.getParameterMetaData().getParameterCount(); i > 0; i--) {
                statement.setObject(i, value);
            }
            if (statement.execute()) {
                for (ResultSet row = statement.getResultSet(); row.next(); ) {
                    found.add(row.getString(1));
                }
            }
        } catch (SQLException e) {
            throw new SQLException(e.getMessage() + " in: " + sql, e.getSQLState(), e);
        }
        return found;
    }

    private void assertOutOfRange(String sql, Object value) {
        assertThatThrownBy(() -> bind(sql, value), "%s", sql)
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("22003"));
    }

    @ParameterizedTest
    @MethodSource("schemas")
    void textColumnHoldsAndFindsADecimalExactly(String schema) throws SQLException {
        for (BigDecimal value : List.of(SHORT, LONG)) {
            for (String write : WRITES) {
                create(schema, "TEXT");
                bind(write, value);
                assertThat(rows(connection, "SELECT DISTINCT v FROM t WHERE v NOTNULL"))
                        .as(write)
                        .containsExactly(value.toString());
            }
            for (String search : SEARCHES) {
                assertThat(bind(search, value)).as(search).containsExactly("1");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("schemas")
    void numericColumnRejectsANumberThatItWouldRound(String schema) throws SQLException {
        for (String write : WRITES) {
            create(schema, "REAL");
            assertOutOfRange(write, LONG);
            assertOutOfRange(write, (1L << 53) + 1);
            bind(write, SHORT);
            assertThat(rows(connection, "SELECT DISTINCT v FROM t WHERE v NOTNULL"))
                    .as(write)
                    .containsExactly("10.5");
        }
        for (String search : SEARCHES) {
            assertThat(bind(search, SHORT)).as(search).containsExactly("1");
            assertOutOfRange(search, LONG);
            assertThat(bind(search, (1L << 53) + 1)).as(search).doesNotContain("1");
        }
    }

    @Test
    void decimalBesideAnExpressionIsANumber() throws SQLException {
        run(connection, "CREATE TABLE t(id INTEGER PRIMARY KEY, note TEXT, price DECIMAL(19,2), untyped)");
        bind("INSERT INTO t VALUES (1, ?, ?, ?)", new BigDecimal("90.00"));

        for (String query : List.of(
                "SELECT id FROM t WHERE price * 2 > ?",
                "SELECT id FROM t WHERE NOT price + ? <= ?",
                "SELECT id FROM t WHERE untyped > ?",
                "SELECT id FROM t WHERE note <> ? AND abs(price) > ?",
                "SELECT id FROM t GROUP BY id HAVING sum(price) > ?",
                "SELECT id FROM (SELECT id, sum(price) AS note FROM t GROUP BY id) WHERE note > ?",
                "SELECT id FROM t WHERE price + 10 IN (?, ?, ? * 2)",
                "SELECT id FROM t WHERE max(price, ?) = 90",
                "SELECT id FROM t WHERE coalesce(price, 0) BETWEEN ? AND 100",
                "SELECT id FROM t WHERE ? / 4 = 12.5",
                "UPDATE t SET note = ? WHERE price + 0 > ? RETURNING id")) {
            assertThat(bind(query, new BigDecimal("50.00"))).as(query).containsExactly("1");
        }
        assertThatThrownBy(() -> bind("UPDATE t SET note = ?1 WHERE price + 0 > ?1", SHORT))
                .hasMessageContaining("separate parameter");
    }

    @Test
    void operandOrBoundIsNotRounded() throws SQLException {
        create("CREATE TABLE t(id INTEGER PRIMARY KEY, v %s DEFAULT 0)", "DECIMAL(19,2)");

        assertOutOfRange("UPDATE t SET v = v + ?", LONG);
        assertOutOfRange("UPDATE t SET v = min(v, ?)", LONG);
        assertOutOfRange("SELECT id FROM t WHERE v >= ?", new BigDecimal("0.100000000000000001"));
    }

    @Test
    void parameterThatIsUsedTwiceOrInAFunctionIsNeverChangedSilently() throws SQLException {
        run(connection, "CREATE TABLE t(t TEXT, n DECIMAL(19,2))", "CREATE VIRTUAL TABLE f USING fts5(p)");
        bind("INSERT INTO t VALUES (trim(?1), ?1)", SHORT);
        bind("INSERT INTO f VALUES (?)", SHORT);

        assertThat(bind("SELECT t || ' ' || n FROM t WHERE t LIKE ?", SHORT)).containsExactly("10.50 10.5");
        assertThat(bind("SELECT rowid FROM f WHERE p = ?", SHORT)).containsExactly("1");
        assertOutOfRange("INSERT INTO t VALUES (?1, ?1)", LONG);
        for (String sql :
                List.of("UPDATE t SET n = min(n + 50, ?1), t = 'cap ' || ?1", "UPDATE t SET t = nullif(?, 0)")) {
            assertThatThrownBy(() -> bind(sql, SHORT)).hasMessageContaining("both as text");
        }
    }

    @Test
    void sqlTypeSelectsBetweenTextAndNumber() throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT 101 <= ?, ?, ?, ?")) {
            query.setObject(1, "5.00", Types.DECIMAL);
            query.setObject(2, SHORT, Types.VARCHAR);
            query.setObject(3, LocalDate.EPOCH, Types.TIMESTAMP);
            query.setObject(4, LocalDate.EPOCH.atTime(1, 2), Types.DATE);
            ResultSet row = query.executeQuery();
            assertThat(row.next()).isTrue();
            assertThat(List.of(row.getString(1), row.getString(2), row.getString(3), row.getString(4)))
                    .containsExactly("0", "10.50", "1970-01-01 00:00:00", "1970-01-01");
        }
    }

    @Test
    void bindingFollowsASchemaChange() throws SQLException {
        create("CREATE TABLE t(id INTEGER PRIMARY KEY, v %s)", "TEXT");
        bind("UPDATE t SET v = ?", LONG);
        create("CREATE TABLE t(id INTEGER PRIMARY KEY, v %s)", "DECIMAL(19,2)");

        assertOutOfRange("UPDATE t SET v = ?", LONG);
    }

    @Test
    void decimalComesBackWithTheScaleOfItsColumn() throws SQLException {
        create("CREATE TABLE t(id INTEGER PRIMARY KEY, v %s)", "DECIMAL(21,2)");
        for (String value : List.of("10.50", "10.00", "0.00", "1234567890123.45", "1234567890123450000.00", "1.005")) {
            bind("UPDATE t SET v = ?", new BigDecimal(value));
            ResultSet row = connection.createStatement().executeQuery("SELECT v FROM t");
            assertThat(row.next()).isTrue();
            assertThat(row.getBigDecimal(1)).hasToString(value);
            assertThat(row.getObject(1)).isEqualTo(new BigDecimal(value));
        }
    }
}
