package io.quorlite.internal.sql.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.sql.common.CommitGroupTable;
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
        CommitGroupTable.create(connection);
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
        ANALYZE                                                | ANALYZE_ALL
        analyze main                                           | ANALYZE_ALL
        SAVEPOINT x                                            | SAVEPOINT
        ROLLBACK TO x                                          | SAVEPOINT
        RELEASE x                                              | SAVEPOINT
        BEGIN IMMEDIATE                                        | BEGIN
        END                                                    | COMMIT
        ROLLBACK                                               | ROLLBACK
        PRAGMA table_info(t)                                   | QUERY
        PRAGMA main.user_version                               | QUERY
        PRAGMA user_version = 5                                | WRITE
        PRAGMA defer_foreign_keys = ON                         | WRITE
        PRAGMA busy_timeout = 5000                             | NOTHING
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
        VACUUM INTO 'x'                        | VACUUM INTO is not supported, because it writes a file outside the database; use "node-agent backup"
        SELECT load_extension('x')             | load_extension() is not supported, because every member would need
        PRAGMA secure_delete = ON              | PRAGMA secure_delete is not allowed here: the cluster manages SQLite's settings
        PRAGMA writable_schema = ON            | PRAGMA writable_schema is not allowed here
        PRAGMA schema_version = 7              | PRAGMA schema_version is not allowed here
        PRAGMA temp_store_directory = '/x'     | PRAGMA temp_store_directory is not allowed here
        EXPLAIN PRAGMA foreign_keys = ON       | EXPLAIN PRAGMA is not supported, because SQLite would execute
        CREATE TEMP TABLE n(a)                 | temporary tables and other TEMP objects are not supported, because they are not replicated; use a regular table or a WITH clause
        CREATE TEMPORARY VIEW n AS SELECT 1    | temporary tables and other TEMP objects are not supported, because they are not replicated; use a regular table or a WITH clause
        INSERT INTO u VALUES (total_changes()) | total_changes() is not allowed in a write statement, because its result could differ
        INSERT INTO u SELECT sqlite_version()  | sqlite_version() is not allowed in a write statement, because its result could differ
        DELETE FROM _QUORLITE                  | the name prefix _quorlite is reserved for internal use
        SAVEPOINT _quorlite                    | the name prefix _quorlite is reserved for internal use
        """)
    void rejectsStatementsThatCannotBeReplicated(String sql, String message) {
        assertThatThrownBy(() -> classifier.traits(sql))
                .isInstanceOfSatisfying(
                        SqlFailure.class, e -> assertThat(e.kind()).isEqualTo(SqlFailure.Kind.REFUSED))
                .hasMessageStartingWith(message);
    }

    @Test
    void rewritesVacuumAsIncrementalVacuum() throws Exception {
        assertThat(classifier.traits("VACUUM").sql()).isEqualTo("PRAGMA incremental_vacuum");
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
