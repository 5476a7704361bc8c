package io.quorlite.internal.sql.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.function.DeterministicContext;
import io.quorlite.internal.sql.function.SqlFunctions;
import io.quorlite.internal.sql.function.TimeFunction;
import io.quorlite.internal.sql.statement.StatementTraits.Role;
import io.quorlite.internal.sql.statement.StatementTraits.Rowid;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementClassifierTest {
    private Connection connection;
    private StatementClassifier classifier;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        SqlFunctions.on(connection, new DeterministicContext());
        for (String sql : List.of(
                "CREATE TABLE t(a INTEGER PRIMARY KEY, b UNIQUE, c DEFAULT (datetime('now')))",
                "CREATE TABLE u(x)",
                "CREATE TABLE z(k PRIMARY KEY) WITHOUT ROWID",
                "CREATE INDEX i ON t(date(b))",
                "CREATE VIEW v AS SELECT * FROM u",
                "CREATE TRIGGER w INSTEAD OF INSERT ON v BEGIN INSERT INTO u VALUES (new.x); END",
                "CREATE TRIGGER s AFTER DELETE ON u BEGIN SELECT raise(ROLLBACK, 'no'); END",
                "CREATE VIRTUAL TABLE f USING fts5(x)")) {
            run(sql);
        }
        classifier = new StatementClassifier(connection);
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SELECT * FROM t                                        | QUERY
        -- a comment /* and more                               | NOTHING
        ;                                                      | NOTHING
        /* x */ WITH n AS (SELECT 1) SELECT * FROM n           | QUERY
        EXPLAIN QUERY PLAN DELETE FROM t                       | QUERY
        SELECT datetime('now', 'localtime'), total_changes()   | QUERY
        INSERT INTO t(b) VALUES (?)                            | WRITE
        WITH n AS (SELECT 1) INSERT INTO u SELECT * FROM n     | WRITE
        CREATE TABLE n(a)                                      | WRITE
        REINDEX                                                | WRITE
        ANALYZE t                                              | WRITE
        ANALYZE                                                | WRITE
        analyze main                                           | WRITE
        SAVEPOINT x                                            | SAVEPOINT
        ROLLBACK TO x                                          | SAVEPOINT
        RELEASE x                                              | SAVEPOINT
        BEGIN IMMEDIATE                                        | NOTHING
        END                                                    | NOTHING
        ROLLBACK                                               | NOTHING
        VACUUM                                                 | VACUUM
        CREATE TEMP TABLE n(a)                                 | WRITE
        INSERT INTO u SELECT sqlite_version()                  | WRITE
        PRAGMA optimize                                        | WRITE
        PRAGMA schema_version = 7                              | WRITE
        PRAGMA writable_schema = ON                            | SETTING
        PRAGMA legacy_alter_table = OFF                        | NOTHING
        PRAGMA count_changes = OFF                             | NOTHING
        PRAGMA wal_checkpoint(TRUNCATE)                        | QUERY
        PRAGMA table_info(t)                                   | QUERY
        PRAGMA main.user_version                               | QUERY
        PRAGMA user_version = 5                                | WRITE
        PRAGMA defer_foreign_keys = ON                         | WRITE
        PRAGMA busy_timeout = 5000                             | QUERY
        PRAGMA encoding = 'UTF-8'                              | NOTHING
        PRAGMA foreign_keys = off                              | NOTHING
        PRAGMA journal_mode = memory                           | QUERY
        PRAGMA cache_size = -2000                              | NOTHING
        PRAGMA cache_size                                      | QUERY
        PRAGMA synchronous = OFF                               | NOTHING
        """)
    void classifiesStatementRole(String sql, Role role) throws Exception {
        assertThat(classifier.traits(sql).role()).isEqualTo(role);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ATTACH 'x' AS y                        | ATTACH is not replicated; open the other database by its own JDBC URL
        DETACH y                               | DETACH is not replicated; open the other database by its own JDBC URL
        VACUUM INTO 'x'                        | VACUUM INTO is not supported, because it writes a file outside the database; run: node-agent backup create
        SELECT load_extension('x')             | load_extension() is not supported, because it would run native code
        PRAGMA temp_store_directory = '/x'     | PRAGMA temp_store_directory is not supported
        PRAGMA schema_version = 2147483647     | PRAGMA schema_version needs a number from 0 to 999999999
        EXPLAIN PRAGMA foreign_keys = ON       | EXPLAIN PRAGMA is not supported, because SQLite would execute
        DELETE FROM _QUORLITE                  | the name prefix _quorlite is reserved for internal use
        SAVEPOINT _quorlite                    | the name prefix _quorlite is reserved for internal use
        """)
    void rejectsUnsupportedStatements(String sql, String message) {
        assertThatThrownBy(() -> classifier.traits(sql))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.kind()).isEqualTo(SqlFailure.Kind.REFUSED))
                .hasMessageStartingWith(message);
    }

    @Test
    void syntaxErrorOfLibsqlAlterColumnNamesAlternativesThatWork() throws Exception {
        for (String sql : List.of(
                "ALTER TABLE `u` ALTER COLUMN \"x\" TO \"x\" text NOT NULL", "alter table main.u alter x to x int")) {
            assertThatThrownBy(() -> classifier.traits(sql))
                    .hasMessageContainingAll("syntax error", "SET NOT NULL", "dialect \"sqlite\"");
        }
        assertThatThrownBy(() -> classifier.traits("ALTER TABLE u RENAME x TO y z"))
                .hasMessage("near \"z\": syntax error");
        run("ALTER TABLE u ALTER COLUMN x SET NOT NULL");
        run("ALTER TABLE u ALTER COLUMN x DROP NOT NULL");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        CREATE TEMP TABLE n(a)                                        | true
        CREATE TABLE temp.n(a)                                        | true
        CREATE TEMPORARY VIEW n AS SELECT 1                           | true
        CREATE TEMP TRIGGER n AFTER INSERT ON u BEGIN SELECT 1; END   | true
        PRAGMA recursive_triggers = ON                                | true
        CREATE TABLE n(a)                                             | false
        ALTER TABLE z RENAME TO n                                     | false
        DROP TABLE z                                                  | false
        ANALYZE                                                       | false
        """)
    void detectsStatementsThatChangeTheConnection(String sql, boolean changes) throws Exception {
        assertThat(classifier.traits(sql).changesConnection()).isEqualTo(changes);
    }

    @Test
    void restoresDefaultSettingOnDedicatedConnection() throws Exception {
        classifier.dedicate();
        assertThat(classifier.traits("PRAGMA legacy_alter_table = OFF").role()).isEqualTo(Role.SETTING);
    }

    @Test
    void detectsDirectSchemaEdits() throws Exception {
        run("PRAGMA writable_schema = ON");
        assertThat(classifier.traits("DELETE FROM sqlite_master").editsSchema()).isTrue();
        assertThat(classifier.traits("UPDATE sqlite_schema SET sql = ''").editsSchema())
                .isTrue();
        assertThat(classifier.traits("DROP TABLE z").editsSchema()).isFalse();
        assertThatThrownBy(() -> classifier.traits("DELETE FROM sqlite_temp_master"))
                .hasMessageStartingWith("cannot edit sqlite_temp_schema");
    }

    @Test
    void preservesSqliteErrorMessage() {
        assertThatThrownBy(() -> classifier.traits("SELEKT 1"))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.code()).isEqualTo(1))
                .hasMessage("near \"SELEKT\": syntax error");
    }

    @Test
    void detectsPartialFailureSchemaChangeAndSessionFunctions() throws Exception {
        assertThat(classifier.traits("INSERT OR FAIL INTO t(b) VALUES (1)").mayFailHalfway())
                .isTrue();
        assertThat(classifier.traits("INSERT OR ABORT INTO t(b) VALUES (1)").mayFailHalfway())
                .isFalse();
        assertThat(classifier.traits("CREATE INDEX j ON u(x)").changesSchema()).isTrue();
        assertThat(classifier.traits("ANALYZE u").changesSchema()).isTrue();
        assertThat(classifier.traits("UPDATE u SET x = changes()").readsSessionState())
                .isTrue();
    }

    @Test
    void detectsEffectOnLastInsertRowid() throws Exception {
        assertThat(classifier.traits("INSERT INTO t(b) VALUES (1)").rowid()).isEqualTo(Rowid.SET);
        assertThat(classifier.traits("UPDATE t SET b = 1").rowid()).isEqualTo(Rowid.STAYS);
        assertThat(classifier.traits("INSERT INTO z VALUES (1)").rowid()).isEqualTo(Rowid.STAYS);
        assertThat(classifier.traits("INSERT INTO v VALUES (1)").rowid())
                .isEqualTo(Rowid.STAYS); // an insert by a trigger does not change it
        assertThat(classifier
                        .traits("INSERT INTO t(b) VALUES (1) ON CONFLICT (b) DO UPDATE SET c = 1")
                        .rowid())
                .isEqualTo(Rowid.DEPENDS);
    }

    /**
     * An index on the current time would not find its rows later, but a default in the same statement may use the
     * current time.
     */
    @Test
    void detectsFunctionsThatMustNotReadCurrentTime() throws Exception {
        assertThat(classifier.traits("INSERT INTO t(b) VALUES ('now')").clockFreeFunctions())
                .isEqualTo(TimeFunction.DATE.bit());
        assertThat(classifier.traits("INSERT INTO t(b) VALUES (date('now'))").clockFreeFunctions())
                .isZero();
    }

    @Test
    void reclassifiesAfterSchemaChange() throws Exception {
        String sql = "DELETE FROM z";
        assertThat(classifier.traits(sql).mayFailHalfway()).isFalse();
        run("CREATE TRIGGER y AFTER DELETE ON z BEGIN SELECT raise(FAIL, 'no'); END");
        classifier.schemaChanged();
        assertThat(classifier.traits(sql).mayFailHalfway()).isTrue();
    }

    private void run(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }
}
