package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.logging.Level;
import java.util.logging.Logger;
import liquibase.Contexts;
import liquibase.Liquibase;
import liquibase.changelog.ChangeSet;
import liquibase.changelog.DatabaseChangeLog;
import liquibase.changelog.visitor.AbstractChangeExecListener;
import liquibase.database.Database;
import liquibase.database.DatabaseFactory;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.DirectoryResourceAccessor;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.migration.BaseJavaMigration;
import org.flywaydb.core.api.migration.Context;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests schema migrations on three members whose leader is killed during a migration. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class MigrationsTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static final Logger LIQUIBASE = Logger.getLogger("liquibase");

    @TempDir
    Path temp;

    private final LeaderKiller loss = new LeaderKiller(cluster);

    /** A migration that kills the leader between creating two tables. Flyway requires this form of class name. */
    private final class V2__Killed extends BaseJavaMigration {
        @Override
        public void migrate(Context context) throws Exception {
            try (Statement statement = context.getConnection().createStatement()) {
                statement.execute("CREATE TABLE second(a)");
                loss.killLeaderOnce();
                statement.execute("CREATE TABLE third(a)");
            }
        }
    }

    @Test
    void flywayRerunsInterruptedMigration() throws Exception {
        Files.writeString(temp.resolve("V1__first.sql"), "CREATE TABLE first(a); INSERT INTO first VALUES (1), (2);");
        Files.writeString(temp.resolve("V3__last.sql"), "ALTER TABLE first RENAME TO renamed;");
        Flyway flyway = Flyway.configure()
                .dataSource(loss.database())
                .locations("filesystem:" + temp)
                .javaMigrations(new V2__Killed())
                .cleanDisabled(false)
                .load();
        assertThat(LeaderKiller.state(catchThrowable(flyway::migrate))).isEqualTo("40001");
        assertThat(flyway.info().current().getVersion()).hasToString("1");
        assertThat(flyway.migrate().migrationsExecuted).isEqualTo(2);
        flyway.validate();
        assertThat(loss.queryAllMembers(
                        "SELECT group_concat(name, ' ' ORDER BY name) FROM sqlite_schema WHERE type = 'table'"))
                .isEqualTo("flyway_schema_history renamed second third");
        flyway.clean(); // would fail if the internal table were visible
        assertThat(flyway.info().applied()).isEmpty();
    }

    @Test
    void flywayRebuildKeepsChildRowsIfInitSqlTurnsForeignKeysOff() throws Exception {
        Files.writeString(temp.resolve("V1__tables.sql"), """
                CREATE TABLE parent(id INTEGER PRIMARY KEY);
                CREATE TABLE child(parent REFERENCES parent ON DELETE CASCADE);
                INSERT INTO parent VALUES (1);
                INSERT INTO child VALUES (1), (1);
                """);
        Files.writeString(temp.resolve("V2__rebuild.sql"), """
                CREATE TABLE rebuilt(id INTEGER PRIMARY KEY, name TEXT);
                INSERT INTO rebuilt(id) SELECT id FROM parent;
                DROP TABLE parent;
                ALTER TABLE rebuilt RENAME TO parent;
                """);
        Flyway flyway = Flyway.configure()
                .dataSource(loss.database())
                .locations("filesystem:" + temp)
                .initSql("PRAGMA foreign_keys = OFF")
                .load();
        assertThat(flyway.migrate().migrationsExecuted).isEqualTo(2);
        assertThat(loss.queryAllMembers("SELECT count(*) FROM child")).isEqualTo("2");
    }

    @Test
    void liquibaseResumesAfterLeaderIsKilled() throws Exception {
        LIQUIBASE.setLevel(Level.WARNING);
        StringBuilder changes = new StringBuilder("databaseChangeLog:\n");
        for (int i = 1; i <= 4; i++) {
            changes.append("  - changeSet: {id: " + i + ", author: test, changes: [{createTable: {tableName: t" + i
                    + ", columns: [{column: {name: a, type: int}}]}}, {insert: {tableName: t" + i
                    + ", columns: [{column: {name: a, valueNumeric: 1}}]}}]}\n");
        }
        Files.writeString(temp.resolve("changes.yaml"), changes);
        try (Connection connection = loss.database().getConnection();
                Liquibase liquibase = new Liquibase(
                        "changes.yaml",
                        new DirectoryResourceAccessor(temp),
                        DatabaseFactory.getInstance()
                                .findCorrectDatabaseImplementation(new JdbcConnection(connection)))) {
            liquibase.setChangeExecListener(new AbstractChangeExecListener() {
                @Override
                public void ran(ChangeSet change, DatabaseChangeLog log, Database database, ChangeSet.ExecType type) {
                    if (change.getId().equals("2")) {
                        loss.killLeaderOnce();
                    }
                }
            });
            while (!liquibase.listUnrunChangeSets(new Contexts(), null).isEmpty()) {
                Throwable failure = catchThrowable(() -> liquibase.update(new Contexts()));
                assertThat(failure == null ? "40001" : LeaderKiller.state(failure))
                        .isEqualTo("40001");
            }
        }
        assertThat(loss.happened()).isTrue();
        assertThat(loss.queryAllMembers(
                        "SELECT count(*) || (SELECT count(*) FROM t1, t2, t3, t4) FROM databasechangelog"))
                .isEqualTo("41");
    }
}
