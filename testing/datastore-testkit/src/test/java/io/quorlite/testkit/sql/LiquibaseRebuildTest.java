package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testkit.ClusterExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.sql.DataSource;
import liquibase.Contexts;
import liquibase.Liquibase;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests that a change for which Liquibase rebuilds a table keeps the table's constraints and triggers, or fails. */
@Full
@Timeout(120)
@RealTime
class LiquibaseRebuildTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.of(1, settings -> settings);

    private static final Logger LOGGER = Logger.getLogger("liquibase");
    private static final String ADD = "addColumn: {tableName: t, columns: [{column: {name: phone, type: text}}]}";
    private static final String TRIGGER = "CREATE TRIGGER added AFTER INSERT ON t BEGIN SELECT 1; END";
    private static int databases;

    private final DataSource database = cluster.leader().store().databases().dataSource("shop" + ++databases);
    private final JdbcTemplate sql = new JdbcTemplate(database);

    @TempDir
    Path folder;

    @BeforeAll
    static void beQuiet() {
        LOGGER.setLevel(Level.OFF);
    }

    private void migrate(String... changes) throws Exception {
        Files.writeString(
                folder.resolve("log.yaml"),
                "databaseChangeLog: [{changeSet: {id: 1, author: test, changes: [{" + String.join("}, {", changes)
                        + "}]}}]");
        try (Connection connection = database.getConnection();
                var liquibase = new Liquibase(
                        "log.yaml", new DirectoryResourceAccessor(folder), new JdbcConnection(connection))) {
            liquibase.update(new Contexts());
        }
    }

    private List<String> definition() {
        return sql.queryForList("SELECT sql FROM sqlite_schema WHERE tbl_name GLOB 't*'", String.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "UNIQUE        | CREATE TABLE t(id INTEGER PRIMARY KEY, a TEXT UNIQUE)",
                "CHECK         | CREATE TABLE t(id INTEGER PRIMARY KEY, a INT CHECK (a > 0))",
                "COLLATE       | CREATE TABLE t(id INTEGER PRIMARY KEY, a TEXT COLLATE NOCASE)",
                "ON DELETE     | CREATE TABLE p(id INTEGER PRIMARY KEY); CREATE TABLE t(a INT, CONSTRAINT k FOREIGN KEY (a) REFERENCES p(id) ON DELETE SET NULL)",
                "WHERE         | CREATE TABLE t(a INT); CREATE UNIQUE INDEX i ON t(a) WHERE a > 0",
                "WITHOUT ROWID | CREATE TABLE t(a INT NOT NULL PRIMARY KEY) WITHOUT ROWID",
                "expression index i | CREATE TABLE t(a TEXT); CREATE INDEX i ON t(lower(a))",
                "TRIGGER added | CREATE TABLE t(a INT); " + TRIGGER
            })
    void addColumnFailsInsteadOfLosingPartOfTheDefinition(String lost, String schema) {
        sql.execute(schema);
        List<String> before = definition();
        assertThatThrownBy(() -> migrate(
                        "sql: PRAGMA quorlite_foreign_keys = OFF", ADD, "sql: PRAGMA quorlite_foreign_keys = ON"))
                .hasMessageContaining("would lose these parts of the definition: " + lost);
        assertThat(definition()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dropColumn: {tableName: t, columnName: b}",
                "addPrimaryKey: {tableName: t, columnNames: b}",
                "addUniqueConstraint: {tableName: t, columnNames: b}",
                "addNotNullConstraint: {tableName: t, columnName: b, columnDataType: int}",
                "addForeignKeyConstraint: {constraintName: k, baseTableName: t, baseColumnNames: b,"
                        + " referencedTableName: t, referencedColumnNames: a}"
            })
    void otherChangeFailsInsteadOfLosingOrSkippingSomething(String change) {
        sql.execute("CREATE TABLE t(a INT UNIQUE, b INT)");
        assertThatThrownBy(() -> migrate(change)).hasMessageMatching("(?s).*(would lose|not supported).*");
        assertThat(definition()).containsExactly("CREATE TABLE t(a INT UNIQUE, b INT)", null);
    }

    @Test
    void addColumnSucceedsIfTheChangeSetLosesNothing() throws Exception {
        sql.execute("CREATE TABLE t(id INTEGER PRIMARY KEY, checked TEXT NOT NULL DEFAULT 'unique', a INT);"
                + " CREATE UNIQUE INDEX i ON t(a); " + TRIGGER);
        migrate(ADD, "sql: {splitStatements: false, sql: '" + TRIGGER + "'}");
        assertThat(String.join("\n", definition())).contains("phone", "UNIQUE INDEX", TRIGGER);
    }

    @Test
    void rebuildThroughAnotherNameMayRemoveConstraints() {
        sql.execute("CREATE TABLE t(a UNIQUE)");
        sql.execute("BEGIN; ALTER TABLE t RENAME TO old; CREATE TABLE t(a); DROP TABLE old; COMMIT");
        assertThat(definition()).containsExactly("CREATE TABLE t(a)");
    }
}
