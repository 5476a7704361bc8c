package io.quorlite.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.FormerBuild;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** New SQL databases in a cluster with members of the previous release. Each member creates its own blank file. */
@RealTime
@SafetyVerdict
class NewDatabasesIT {
    private static final List<String> DATABASES = List.of("new-leader", "old-leader", "snapshot", "rolled-back");
    private static final int PAGE_BYTES = 8192;

    @Test
    void firstWriteSucceedsWithEitherReleaseAsLeaderAfterSnapshotAndAfterRollback() throws Exception {
        FormerBuild former = FormerBuild.previous();
        try (AgentCluster cluster = AgentCluster.create()) {
            for (AgentNode node : cluster.nodes(1, 2, 3)) {
                // Keep the log short, so that a joining member needs a snapshot.
                node.environment("NODE_AGENT_SNAPSHOT_ENTRIES", "100");
                node.environment("NODE_AGENT_LOG_TAIL_ENTRIES", "50");
            }
            AgentNode upgraded = cluster.node(1);
            AgentNode old = cluster.node(2);
            AgentNode joining = cluster.node(3);
            former.form(List.of(upgraded, old));
            Diagnostics.saveOnFailure(cluster, () -> {
                upgraded.ok("restart");
                for (String database : DATABASES) { // a query makes the member create the file
                    upgraded.ok("sql", "--create", database, "-c", "SELECT count(*) FROM sqlite_schema");
                    former.sql(old, database, "SELECT count(*) FROM sqlite_schema");
                }
                assertThat(blankFiles(upgraded)).isEqualTo(DATABASES.size());
                assertThat(blankFiles(old)).isEqualTo(DATABASES.size());

                writeFirst(former, old, "old-leader");
                writeFirst(former, upgraded, "new-leader");
                upgraded.ok(
                        "sql",
                        "new-leader",
                        "-c",
                        "CREATE TABLE filler (n);" + "INSERT INTO filler VALUES (0);".repeat(300));
                former.ok(joining, joining.joining(upgraded.token()));
                assertThat(Files.readString(joining.directory().resolve("node.log")))
                        .contains("installed a snapshot");
                writeFirst(former, upgraded, "snapshot");

                former.ok(upgraded, "restart");
                assertThat(upgraded.runs(former.launcher())).isTrue();
                former.ok(upgraded, "backup", "create", "-f", upgraded.directory() + "-backup.db");
                writeFirst(former, upgraded, "rolled-back");

                for (AgentNode node : cluster.nodes(1, 2, 3)) {
                    for (String database : DATABASES) {
                        assertThat(former.sql(node, database, "SELECT 'rows ' || group_concat(n, '+') FROM t")
                                        .out())
                                .as("%s on %s", database, node.name())
                                .contains("rows 1+2");
                    }
                    assertThat(Files.readString(node.directory().resolve("node.log")))
                            .doesNotContain("corrupt", "diverged", "needs a snapshot");
                }
            });
        }
    }

    /**
     * Makes {@code leader} the leader, and writes the database's first commit groups. The first group changes no table.
     */
    private static void writeFirst(FormerBuild former, AgentNode leader, String database) throws Exception {
        leader.ok("move-leader", leader.name());
        former.sql(leader, database, "PRAGMA user_version = 1; CREATE TABLE t (n); INSERT INTO t VALUES (1), (2)");
    }

    private static long blankFiles(AgentNode node) throws IOException {
        try (Stream<Path> files = Files.list(node.directory().resolve("db/sql"))) {
            return files.filter(file ->
                            file.toString().endsWith(".db") && file.toFile().length() == PAGE_BYTES)
                    .count();
        }
    }
}
