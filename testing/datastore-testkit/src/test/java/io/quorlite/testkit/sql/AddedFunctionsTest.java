package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class AddedFunctionsTest {
    private Datastore store;
    private Connection sql;

    @TempDir
    Path folder;

    @BeforeEach
    void open() throws Exception {
        store = Datastore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        sql = store.databases().dataSource("app").getConnection();
    }

    @AfterEach
    void close() throws SQLException {
        sql.close();
        store.close();
    }

    @Test
    void regexpSearchesWithoutBacktrackingAndWorksInASchema() throws Exception {
        assertThat(
                        rows(
                                sql,
                                "SELECT 'Größe' REGEXP '(?i)RÖ', 42 REGEXP '^\\d{2}$', 'a' REGEXP 'b', NULL REGEXP 'a', '' REGEXP '', replicate('a', 5000) || '!' REGEXP '^(a+)+$'"))
                .containsExactly("1|1|0|null|1|0");
        run(
                sql,
                "CREATE TABLE t(x CHECK (x REGEXP '^a'))",
                "CREATE INDEX i ON t(x) WHERE x REGEXP 'b'",
                "INSERT INTO t VALUES ('ab')",
                "VACUUM");
        assertThat(failure(sql, "INSERT INTO t VALUES ('b')").getMessage()).contains("CHECK");
        store.backup(folder.resolve("backup"));
        store.databases().export("app", folder.resolve("export"));
    }

    @Test
    void regexpRejectsPatternsThatWouldExhaustTheNode() {
        for (String pattern : List.of(
                "((a{1000}){1000}){1000}",
                "((a{999}[(]){999}\\(){999,}",
                "(a{999}[[:alpha:](]){999}",
                "(a{999}\\Q(\\E){0,999}",
                "a{999}(?i){999}",
                "a{999}?\\Q\\E{999}")) {
            assertThat(failure(sql, "SELECT 'a' REGEXP '" + pattern + "'").getMessage())
                    .contains("exceeds 10000 elements");
        }
        assertThat(failure(sql, "SELECT replicate('a', 1000000) REGEXP 'a{1000}b'")
                        .getMessage())
                .contains("limited to");
        assertThat(failure(sql, "SELECT 'a' REGEXP '(a)\\1'").getMessage()).contains("backreferences");
    }

    @Test
    void variancesAreExactAndRejectWindows() throws SQLException {
        run(sql, "CREATE TABLE t AS SELECT 1000000000000 + column1 AS x FROM (VALUES (1), (NULL), (5))");
        String all = "SELECT var_pop(x), var_samp(x), stddev_pop(x), stddev_samp(x) = sqrt(8) FROM t";
        assertThat(rows(sql, all)).containsExactly("4.0|8.0|2.0|1");
        assertThat(rows(sql, all + " WHERE 0")).containsExactly("null|null|null|null");
        assertThat(rows(sql, all + " GROUP BY x"))
                .containsExactly("null|null|null|null", "0.0|null|0.0|null", "0.0|null|0.0|null");
        run(sql, "INSERT INTO t VALUES (9e999)");
        assertThat(rows(sql, all)).containsExactly("null|null|null|null");
        assertThat(failure(sql, "SELECT var_pop(x) OVER (ROWS BETWEEN 2 PRECEDING AND 1 PRECEDING) FROM t")
                        .getMessage())
                .contains("window function");
    }

    @Test
    void aMissingExtensionFailsTheStart() {
        assertThatThrownBy(() -> Datastore.open(DatastoreConfig.builder(folder.resolve("other"))
                        .sqlExtension(folder.resolve("vec0.so"))
                        .build()))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("vec0.so", "does not exist");
    }

    @Test
    @Full
    @Timeout(60)
    void timeoutEndsSlowRegexpAndTheTransactionContinues() throws Exception {
        String slow = "SELECT count(*) FROM t WHERE replicate('a', 200000) || x REGEXP '[ab]{999}c'";
        run(
                sql,
                "CREATE TABLE t AS WITH RECURSIVE n(x) AS (VALUES (1) UNION ALL SELECT x + 1 FROM n LIMIT 200) SELECT x FROM n");
        sql.setAutoCommit(false);
        for (String each : List.of(slow, slow, "INSERT INTO t " + slow)) { // only the first runs on a read connection
            try (Statement statement = sql.createStatement()) {
                statement.setQueryTimeout(1);
                assertThatThrownBy(() -> statement.execute(each))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("57014"));
            }
            run(sql, "INSERT INTO t VALUES (0)");
        }
        sql.commit();
        assertThat(rows(sql, "SELECT count(*) FROM t")).containsExactly("203");
    }
}
