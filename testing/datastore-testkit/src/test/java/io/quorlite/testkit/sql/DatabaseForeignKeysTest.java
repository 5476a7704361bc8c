package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import liquibase.Contexts;
import liquibase.Liquibase;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code PRAGMA quorlite_foreign_keys}, the foreign key setting of a database. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class DatabaseForeignKeysTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static final Logger LIQUIBASE = Logger.getLogger("liquibase");
    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static final String OFF = "PRAGMA quorlite_foreign_keys = OFF";
    private static final String ON = "PRAGMA quorlite_foreign_keys = ON";
    private static final String ORPHAN = "INSERT INTO c VALUES (7)";

    private static final String TABLES = "CREATE TABLE p(id INTEGER PRIMARY KEY);"
            + " CREATE TABLE c(p REFERENCES p ON DELETE CASCADE); INSERT INTO p VALUES (1); INSERT INTO c VALUES (1)";

    private static final String REBUILD =
            "CREATE TABLE n(id INTEGER PRIMARY KEY); INSERT INTO n SELECT * FROM p; DROP TABLE p; ALTER TABLE n RENAME TO p";

    private final String name = "keys" + DATABASES.incrementAndGet();
    private Connection first;
    private Connection second;

    @TempDir
    Path temp;

    @BeforeEach
    void createTables() throws SQLException {
        first = connect("");
        second = cluster.leader().store().databases().dataSource(name).getConnection();
        run(first, TABLES);
    }

    @AfterEach
    void close() throws SQLException {
        first.close();
        second.close();
    }

    private Connection connect(String options) throws SQLException {
        return QuorliteDataSource.forUrl(
                        "jdbc:quorlite:embedded:" + cluster.follower().name() + "/" + name + options)
                .getConnection();
    }

    private static void assertEnforces(Connection connection) throws SQLException {
        assertThat(rows(connection, "PRAGMA foreign_keys")).containsExactly("1");
        assertThat(failure(connection, ORPHAN).getSQLState()).isEqualTo("23503");
    }

    @Test
    void openConnectionsFollowTheSetting() throws SQLException {
        assertEnforces(first);
        run(second, OFF);
        assertThat(rows(first, "PRAGMA foreign_keys")).containsExactly("0");
        assertThat(rows(first, "PRAGMA quorlite_foreign_keys")).containsExactly("0");
        assertThat(rows(first, "SELECT name FROM sqlite_schema")).containsExactly("p", "c");
        run(first, REBUILD, ORPHAN, "DELETE FROM c WHERE p = 7", "VACUUM", ORPHAN, "DELETE FROM c WHERE p = 7", ON);
        assertThat(rows(second, "SELECT * FROM c")).containsExactly("1");
        assertEnforces(second);
        assertThat(failure(first, REBUILD).getMessage()).contains("PRAGMA quorlite_foreign_keys=OFF", "node-agent sql");
    }

    @Test
    void connectionSettingOverridesTheDatabase() throws SQLException {
        run(first, OFF, "PRAGMA foreign_keys = ON");
        assertEnforces(first);
        try (Connection connection = connect("?foreign_keys=on")) {
            assertEnforces(connection);
        }
        run(second, ORPHAN);
    }

    @Test
    void concurrentWritersKeepTheirOwnSettings() throws Exception {
        run(first, OFF);
        List<Callable<Void>> writers = new ArrayList<>();
        for (String options : List.of("", "", "?foreign_keys=on", "?foreign_keys=on", "?foreign_keys=off")) {
            writers.add(() -> {
                try (Connection connection = connect(options)) {
                    for (int i = 0; i < 20; i++) {
                        run(connection, "INSERT INTO c VALUES (1)");
                        if (options.endsWith("on")) {
                            assertEnforces(connection);
                        } else {
                            run(connection, ORPHAN);
                        }
                    }
                }
                return null;
            });
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Void> writer : threads.invokeAll(writers)) {
                writer.get();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(rows(first, "SELECT p, count(*) FROM c GROUP BY p")).containsExactly("1|101", "7|60");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "BEGIN IMMEDIATE", "BEGIN; SELECT * FROM p; SAVEPOINT a; SAVEPOINT b; RELEASE b"})
    void transactionCanTurnTheSettingOffBeforeItsFirstWrite(String begin) throws SQLException {
        run(first, begin, OFF, REBUILD);
        assertThat(rows(second, "PRAGMA foreign_keys")).containsExactly("1");
        run(first, ON, "COMMIT");
        assertThat(rows(second, "SELECT * FROM c")).containsExactly("1");
        assertEnforces(first);
    }

    @Test
    void guardStaysInTransactionThatWroteBeforeTurningTheSettingOff() throws SQLException {
        assertThat(failure(first, "INSERT INTO p VALUES (2); " + OFF + "; " + REBUILD)
                        .getMessage())
                .contains("before the transaction's first write");
        assertEnforces(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OFF + "; " + ORPHAN + "; " + ON,
                OFF + "; " + ON + "; " + ORPHAN,
                "SAVEPOINT s; " + OFF + "; ROLLBACK TO s; " + ORPHAN + "; RELEASE s"
            })
    void transactionCannotLeaveViolationsWhileTheSettingIsOn(String sql) throws SQLException {
        assertThat(failure(first, sql).getSQLState()).isEqualTo("23503");
        assertThat(rows(first, "SELECT * FROM c")).containsExactly("1");
        assertEnforces(first);
    }

    @Test
    void rollbackRestoresTheSetting() throws SQLException {
        run(first, "BEGIN", OFF, ORPHAN, "ROLLBACK");
        assertEnforces(second);
        run(first, OFF, "BEGIN", ON, "ROLLBACK");
        run(second, ORPHAN);
    }

    @Test
    void staysOffWhileForeignKeysAreViolated() throws SQLException {
        run(first, OFF, ORPHAN);
        assertThat(failure(first, ON).getMessage()).contains("rows of c reference rows of p that do not exist");
        run(first, "DELETE FROM c", "DROP TABLE p");
        assertThat(failure(first, ON).getMessage()).contains("table c references the table p, which does not exist");
        assertThat(rows(second, "PRAGMA foreign_keys")).containsExactly("0");
    }

    @Test
    void rejectsInvalidValueAndReadOnlyConnection() throws SQLException {
        assertThat(failure(first, "PRAGMA quorlite_foreign_keys = of").getMessage())
                .contains("needs ON or OFF");
        first.setReadOnly(true);
        assertThat(failure(first, OFF).getMessage()).contains("read-only");
        assertEnforces(second);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "DELETE FROM c"})
    void liquibaseAddColumnFailsByDefaultAndWorksWithTheRemedy(String setup) throws Exception {
        run(first, setup);
        List<String> children = rows(first, "SELECT * FROM c");
        assertThatThrownBy(() -> addColumnWithLiquibase(connect(""), "a"))
                .hasMessageContainingAll("quorlite_foreign_keys=OFF", "legacy_alter_table=true");
        run(first, OFF);
        addColumnWithLiquibase(connect("?legacy_alter_table=true"), "a");
        run(first, ON);
        assertThat(rows(first, "SELECT * FROM c")).isEqualTo(children);
        run(first, "INSERT INTO c SELECT id FROM p WHERE a IS NULL");
        assertEnforces(first);
    }

    @Test
    void liquibaseAddColumnBehavesAsInSqliteWhileTheSettingIsOff() throws Exception {
        String url = "jdbc:sqlite:" + temp.resolve("plain.db");
        try (Connection plain = DriverManager.getConnection(url)) {
            run(plain, TABLES.split(";"));
            addColumnWithLiquibase(DriverManager.getConnection(url), "a");
            run(first, OFF);
            addColumnWithLiquibase(connect(""), "a");
            for (String sql : List.of(
                    "INSERT INTO c VALUES (1)",
                    "SELECT * FROM c, p",
                    "SELECT sql FROM sqlite_schema WHERE name = 'c'")) {
                assertThat(rows(first, sql)).isEqualTo(rows(plain, sql));
            }
        }
        assertThat(failure(first, ON).getMessage()).contains("references the table p_temporary");
    }

    private void addColumnWithLiquibase(Connection connection, String column) throws Exception {
        LIQUIBASE.setLevel(Level.WARNING);
        Files.writeString(
                temp.resolve("changes.yaml"),
                "databaseChangeLog:\n  - changeSet: {id: " + column
                        + ", author: test, changes: [{addColumn: {tableName: p," + " columns: [{column: {name: "
                        + column + ", type: int}}]}}]}\n");
        try (Liquibase liquibase = new Liquibase(
                "changes.yaml",
                new DirectoryResourceAccessor(temp),
                DatabaseFactory.getInstance().findCorrectDatabaseImplementation(new JdbcConnection(connection)))) {
            liquibase.update(new Contexts());
        }
    }
}
