package io.quorlite.etcd.internal.usage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementShapeTest {
    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '§', textBlock = """
            SELECT a FROM t WHERE b = 'it''s secret' AND c > 42 => SELECT a FROM t WHERE b = ? AND c > ?
            SELECT 1.5e3, 0xFF+x'cafe', 1.e5 FROM t2 => SELECT ?, ?+?, ? FROM t2
            UPDATE t SET a = TRUE /* secret */ WHERE b = :name -- secret => UPDATE t SET a = ? WHERE b = :name
            INSERT INTO "t"(a) VALUES ("secret") => INSERT INTO "t"(a) VALUES (?)
            SELECT "t"."a" AS "b" FROM "t" WHERE a IN (1, 2, 3, 4) => SELECT "t"."a" AS "b" FROM "t" WHERE a IN (?, ...)
            SELECT a IS DISTINCT FROM "secret" => SELECT a IS DISTINCT FROM ?
            CREATE TABLE t(a DEFAULT secret, b DEFAULT [secret]) => CREATE TABLE t(a DEFAULT ?, b DEFAULT ?)
            PRAGMA key = secret => PRAGMA key ...
            PRAGMA key(secret) => PRAGMA key ...
            VACUUM INTO "secret" => VACUUM ...
            DELETE FROM t; INSERT INTO t VALUES ('it's secret') => DELETE FROM t ...
            COMMIT; => COMMIT
            """)
    void replacesEverythingThatMayBeAValue(String sql, String shape) {
        assertThat(StatementShape.of(sql)).isEqualTo(shape);
    }

    @Test
    void invalidStatementShowsOnlyAKnownVerb() {
        assertThat(StatementShape.verbOf("insert INTO t VALUES ('it's secret')"))
                .isEqualTo("INSERT ...");
        assertThat(StatementShape.verbOf("secret")).isEqualTo("...");
    }

    @Test
    void isOneShortPrintableLine() {
        assertThat(StatementShape.of("SELECT\n[a\u001b[2J\nb]")).isEqualTo("SELECT [a\\x1b[2J\\x0ab]");
        assertThat(StatementShape.of("SELECT " + "a + ".repeat(10_000) + "a")).hasSizeLessThan(300);
        assertThat(StatementShape.of("SELECT " + "a".repeat(10_000))).hasSizeLessThan(300);
    }
}
