package io.quorlite.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.Waiting;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.storage.SqlSalvage;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.members.Release;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.FormerBuild;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** SQL databases that release 0.5 restored without checksums, after a full stop and a start with this build. */
@RealTime
@SafetyVerdict
class RestoredDatabasesIT {
    private static final List<String> DATABASES = List.of("outvoted", "tied", "intact");
    private static final String WRITE = "CREATE TABLE other(a)";

    @Test
    void replicasStayIdenticalAndNoCorruptOneWins() throws Exception {
        FormerBuild former = FormerBuild.of(new Release(0, 5));
        try (AgentCluster cluster = AgentCluster.create()) {
            List<AgentNode> nodes = cluster.nodes(1, 2, 3);
            former.form(nodes);
            Diagnostics.saveOnFailure(cluster, () -> {
                AgentNode first = cluster.node(1);
                AgentNode second = cluster.node(2);
                AgentNode third = cluster.node(3);
                String backup = cluster.folder().resolve("backup").toString();
                for (String name : DATABASES) {
                    former.ok(
                            first,
                            "sql",
                            "--create",
                            name,
                            "-c",
                            "CREATE TABLE t AS SELECT '" + name + "' || '=1000' AS v");
                }
                former.ok(first, "backup", "create", "-f", backup);
                former.ok(first, "restore", backup, "--yes");
                assertRows(former, nodes);
                for (AgentNode node : nodes) {
                    node.ok("stop", "--yes");
                }
                corrupt(second, "tied", "5000");
                corrupt(third, "tied|outvoted", "9000");
                EarlierReleasesIT.startThisBuild(nodes);
                Waiting.until(
                        "the repair",
                        Duration.ofMinutes(1),
                        () -> third.run("sql", "outvoted", "-c", "SELECT v FROM t")
                                .out()
                                .contains("=1000"));
                first.ok("sql", "outvoted", "-c", WRITE);
                assertThat(first.run("sql", "tied", "-c", WRITE).all()).contains("differ without a majority");
                first.ok(
                        "restore",
                        backup,
                        "--database",
                        "tied",
                        "--yes",
                        "--undo-dir",
                        cluster.folder().toString());

                first.ok("upgrade", "finalize", "--yes");
                first.ok("sql", "intact", "-c", WRITE);
                assertRows(former, nodes);
                for (AgentNode node : nodes) {
                    node.ok("stop", "--yes");
                }
                assertIdenticalWithChecksums(nodes);
            });
        }
    }

    private static void corrupt(AgentNode node, String databases, String value) throws IOException {
        for (Path file : files(node)) {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            Files.writeString(
                    file, content.replaceAll("(" + databases + ")=1000", "$1=" + value), StandardCharsets.ISO_8859_1);
        }
    }

    private static void assertRows(FormerBuild former, List<AgentNode> nodes) throws Exception {
        for (AgentNode node : nodes) {
            for (String name : DATABASES) {
                assertThat(former.sql(node, name, "SELECT v FROM t").out()).contains(name + "=1000");
            }
        }
    }

    private static void assertIdenticalWithChecksums(List<AgentNode> nodes) throws IOException {
        for (AgentNode node : nodes) {
            assertThat(files(node))
                    .zipSatisfy(
                            files(nodes.get(0)),
                            (file, first) -> assertThat(file).hasSameBinaryContentAs(first));
        }
        assertThat(files(nodes.get(0)))
                .allSatisfy(file -> assertThat(DatabaseHeader.positionOf(file)).isNotNull());
    }

    /** Returns the files of the latest restore, which have the highest ids. */
    private static List<Path> files(AgentNode node) throws IOException {
        Path directory = node.directory().resolve("db/sql");
        List<Long> ids = SqlSalvage.idsIn(directory);
        return ids.subList(ids.size() - DATABASES.size(), ids.size()).stream()
                .map(id -> DatabaseFiles.sqlFile(directory, id))
                .toList();
    }
}
