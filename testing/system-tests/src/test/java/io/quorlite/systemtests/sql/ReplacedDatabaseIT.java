package io.quorlite.systemtests.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests what clients and operators see when a database is created, replaced or dropped. */
@Full
@RealTime
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReplacedDatabaseIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private AgentCluster cluster;
    private AgentNode node;

    @BeforeAll
    void start() throws Exception {
        cluster = AgentCluster.create();
        node = cluster.node(1);
        node.init();
    }

    @AfterAll
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void watchFollowsWholeRestoreAndEndsWithItsDatabase() throws Exception {
        String backup = createAndBackUp("watched");
        node.ok("sql", "watched", "-c", "UPDATE t SET v = 'mistaken'");
        RunningCommand watch = node.begin("sql", "--create", "watched", "-c", ".watch SELECT v FROM t");
        try {
            awaitOutput(watch, "mistaken");
            node.ok("restore", backup, "--yes");
            awaitOutput(watch, "original");
            node.ok("sql", "watched", "-c", "UPDATE t SET v = 'later'");
            awaitOutput(watch, "later");

            node.ok("sql", "drop", "watched", "--yes");
            assertThat(watch.await(LIMIT.toSeconds()).all()).contains("there is no database");
        } finally {
            watch.killAll();
        }
    }

    @Test
    void auditLogHasCreationImportAndReplacement() throws Exception {
        String backup = createAndBackUp("shop");
        String file = cluster.folder().resolve("shop.db").toString();
        node.ok("sql", "export", "shop", file);
        node.ok("sql", "import", file, "shop2");
        node.ok("restore", backup, "--database", "shop", "--yes", "--no-undo");
        String wide = cluster.folder().resolve("utf16.db").toString();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + wide);
                Statement statement = connection.createStatement()) {
            statement.executeUpdate("PRAGMA encoding = 'UTF-16'; CREATE TABLE t AS SELECT 1");
        }
        node.ok("sql", "import", wide, "shop3");
        node.ok("sql", "drop", "shop2", "--yes");
        Path log = node.directory().resolve("node.log");
        Waiting.until("the last line", LIMIT, () -> Files.readString(log).contains("object=name:shop2"));

        assertThat(Files.readAllLines(log))
                .filteredOn(line -> line.contains("object=database:shop"))
                .map(line -> line.substring(line.indexOf("action=")))
                .containsExactly(
                        "action=sql/create object=database:shop outcome=ok",
                        "action=sql/create object=database:shop2 outcome=ok",
                        "action=sql/import object=database:shop2 outcome=ok",
                        "action=sql/replace object=database:shop outcome=ok",
                        "action=sql/create object=database:shop3 outcome=ok",
                        "action=sql/import object=database:shop3 outcome=ok");
    }

    private String createAndBackUp(String database) throws Exception {
        String backup = cluster.folder().resolve(database + ".backup").toString();
        node.ok("sql", "--create", database, "-c", "CREATE TABLE t AS SELECT 'original' AS v");
        node.ok("backup", "create", "-f", backup);
        return backup;
    }

    private static void awaitOutput(RunningCommand watch, String text) throws Exception {
        Waiting.until(text, LIMIT, () -> !watch.isAlive() || watch.output().contains(text));
        assertThat(watch.output()).contains(text);
    }
}
