package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a query uses SQLite's own date functions, and that its results agree with those of writes. */
class BuiltInFunctionsTest {
    private static final String REPLACED =
            "SELECT DISTINCT name FROM pragma_function_list WHERE NOT builtin AND name = 'date'";

    private Datastore store;
    private Connection sql;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        store = Datastore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        sql = store.databases().dataSource("app").getConnection();
        run(
                sql,
                "CREATE TABLE log(x, y AS (abs(x)), at DATETIME(3) DEFAULT (date('now')) CHECK (sin(x) < 2))",
                "CREATE INDEX plain ON log(x)",
                "INSERT INTO log(x) WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT 1000) SELECT i FROM n");
    }

    @AfterEach
    void close() throws SQLException {
        sql.close();
        store.close();
    }

    @Test
    void onlyTransactionsThatMayWriteUseReplacements() throws Exception {
        assertThat(rows(sql, REPLACED)).isEmpty();
        sql.setAutoCommit(false);
        assertThat(rows(sql, REPLACED)).containsExactly("date");
        sql.rollback();
        sql.setReadOnly(true);
        assertThat(rows(sql, REPLACED)).isEmpty();
    }

    @Test
    void replayRepeatsTheTimeAndMathOfEarlierReads() throws Exception {
        String query = "SELECT datetime('subsec'), sin(x) FROM log";
        run(sql, query);
        sql.setAutoCommit(false);
        run(sql, query);
        try (Connection other = store.databases().dataSource("app").getConnection()) {
            run(other, "CREATE TABLE other(a)");
        }
        assertThat(rows(sql, "INSERT INTO log(x) VALUES (0) RETURNING x")).containsExactly("0");
        sql.commit();
    }

    @Test
    void queryFindsEveryStoredResultOfMathFunctions() throws Exception {
        String calls = "sin(x), tan(x), exp(x / 7.0), ln(x), log(x), log2(x), pow(x, 0.3), asinh(x), sqrt(x)";
        run(
                sql,
                "CREATE TABLE stored(x, a, b, c, d, e, f, g, h, i)",
                "INSERT INTO stored SELECT x, " + calls + " FROM log");
        String found = "SELECT count(*) FROM stored WHERE (a, b, c, d, e, f, g, h, i) = (" + calls + ")";
        assertThat(rows(sql, found)).containsExactly("1000");
        sql.setReadOnly(true);
        sql.setAutoCommit(false);
        assertThat(rows(sql, found)).containsExactly("1000");
    }

    @Test
    void indexOnMathFunctionFindsEveryRow() throws Exception {
        String found = "SELECT count(*) FROM log a WHERE EXISTS(SELECT 1 FROM log WHERE sin(x) = sin(a.x + 0))";
        assertThat(rows(sql, found)).containsExactly("1000");
        run(sql, "CREATE INDEX i ON log(\"SIN\" /* of */ (x))");
        assertThat(rows(sql, found)).containsExactly("1000");
        assertThat(rows(sql, "PRAGMA integrity_check")).containsExactly("ok");
        assertThat(rows(sql, REPLACED)).isEmpty();
    }

    @Test
    void generatedColumnKeepsReplacements() throws Exception {
        run(sql, "ALTER TABLE log ADD day AS (trim(date(at, 'localtime')))");
        assertThat(rows(sql, "SELECT count(day) FROM log")).containsExactly("1000");
    }

    @Test
    void partialIndexKeepsReplacements() throws Exception {
        run(sql, "CREATE INDEX i ON log(x) WHERE \"DATE\" /* of */ (at) > '2000'");
        assertThat(rows(sql, REPLACED)).containsExactly("date");
    }
}
