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
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code DROP TABLE} loses no rows of other tables unless the connection has asked for foreign keys. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class DropTableTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static final AtomicInteger DATABASES = new AtomicInteger();

    private final String name = "test" + DATABASES.incrementAndGet();

    /** Connects through a follower, so that the connection's settings also cross the network. */
    private Connection connect() throws SQLException {
        return cluster.follower().store().databases().dataSource(name).getConnection();
    }

    private static final String REBUILD =
            "CREATE TABLE n(id INTEGER PRIMARY KEY); INSERT INTO n SELECT * FROM p; DROP TABLE p; ALTER TABLE n RENAME TO p";

    private Connection withChild(String action) throws SQLException {
        Connection connection = connect();
        run(
                connection,
                "CREATE TABLE p(id INTEGER PRIMARY KEY); CREATE TABLE c(p UNIQUE REFERENCES p ON DELETE " + action
                        + "); INSERT INTO p VALUES (1); INSERT INTO c VALUES (1)");
        return connection;
    }

    private static void assertFailsAndKeepsRows(Connection connection, String sql) throws SQLException {
        assertThat(failure(connection, sql).getMessage()).contains("foreign_keys=off");
        assertThat(rows(connection, "SELECT * FROM c JOIN p ON id = p")).containsExactly("1|1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CASCADE", "SET NULL", "SET DEFAULT", "RESTRICT", "NO ACTION"})
    void rebuildFailsAndNamesTheOption(String action) throws SQLException {
        try (Connection connection = withChild(action)) {
            assertFailsAndKeepsRows(connection, REBUILD);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DROP TABLE p",
                "drop /* it */ table if exists \"main\".[P];",
                "BEGIN; DROP TABLE 'p'; COMMIT",
                "ALTER TABLE p RENAME TO old; CREATE TABLE p AS SELECT * FROM old; DROP TABLE old",
                "DROP TABLE p; CREATE TABLE copy AS SELECT * FROM c; DROP TABLE c",
                "DROP TABLE p; SAVEPOINT s; DROP TABLE c",
                "CREATE TABLE g(c REFERENCES c(p) ON DELETE CASCADE); INSERT INTO g VALUES (1); DROP TABLE p; DROP TABLE c",
                "CREATE TABLE o(a); CREATE TRIGGER t AFTER DELETE ON c BEGIN DELETE FROM o; END; DROP TABLE p; DROP TABLE c"
            })
    void rejectsEveryWayOfLosingRows(String sql) throws SQLException {
        try (Connection connection = withChild("CASCADE")) {
            assertFailsAndKeepsRows(connection, sql);
        }
    }

    @Test
    void pragmaInsideTransactionDoesNotAskForForeignKeys() throws SQLException {
        try (Connection connection = withChild("CASCADE")) {
            connection.setAutoCommit(false);
            run(connection, "SELECT 1", "PRAGMA foreign_keys=ON", "COMMIT");
            assertFailsAndKeepsRows(connection, REBUILD);
            connection.commit();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DROP TABLE p; DROP TABLE c",
                "DELETE FROM p; DROP TABLE p",
                "UPDATE c SET p = NULL; DROP TABLE p"
            })
    void allowsDropThatLosesNothing(String sql) throws SQLException {
        try (Connection connection = withChild("CASCADE")) {
            run(connection, sql + "; CREATE TABLE p(other)");
            assertThat(rows(connection, "SELECT other FROM p")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"ON, 0", "OFF, 1"})
    void explicitSettingBehavesAsInSqlite(String setting, String children) throws SQLException {
        try (Connection connection = withChild("CASCADE")) {
            run(connection, "PRAGMA foreign_keys=" + setting, REBUILD);
            assertThat(rows(connection, "SELECT count(*) FROM c")).containsExactly(children);
        }
    }

    @Test
    void flywayRebuildsOnlyWithTheOptionButAlwaysCleans(@TempDir Path temp) throws Exception {
        Files.writeString(temp.resolve("V2__rebuild.sql"), REBUILD);
        String url = "jdbc:quorlite:embedded:" + cluster.leader().name() + "/" + name;
        try (Connection connection = withChild("CASCADE")) {
            assertThatThrownBy(flyway(url, temp)::migrate).hasMessageContaining("foreign_keys=off");
            assertThat(flyway(url + "?foreign_keys=off", temp).migrate().migrationsExecuted)
                    .isOne();
            assertThat(rows(connection, "SELECT * FROM c")).containsExactly("1");

            run(connection, "CREATE TABLE z(p REFERENCES p ON DELETE CASCADE); INSERT INTO z VALUES (1)");
            flyway(url, temp).clean();
            assertThat(rows(connection, "SELECT name FROM sqlite_schema")).isEmpty();
        }
    }

    private static Flyway flyway(String url, Path migrations) throws SQLException {
        return Flyway.configure()
                .dataSource(QuorliteDataSource.forUrl(url))
                .locations("filesystem:" + migrations)
                .baselineOnMigrate(true)
                .cleanDisabled(false)
                .load();
    }
}
