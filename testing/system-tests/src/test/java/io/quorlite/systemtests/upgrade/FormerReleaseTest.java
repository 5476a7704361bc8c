package io.quorlite.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.common.internal.Pem;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.members.Release;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.fixture.FormerBuild;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.fixture.LauncherCopy;
import io.quorlite.systemtests.fixture.RecordedLoad;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A rolling upgrade from the previous release to this build under key-value and SQL load, with a continuous backup:
 * mixed versions, rollback of broken binaries, manual rollback, and finalization.
 */
@Full
@RealTime
class FormerReleaseTest {
    private static final int VERSION_SKEW = 10;
    private static final int WARNINGS = 12;
    private static final int DNS_NAME = 2; // the type of a subject alternative name
    private static final long UPGRADE_SECONDS = 300;

    @Test
    void upgradesClusterOfPreviousReleaseUnderLoad() throws Exception {
        FormerBuild former = FormerBuild.previous();
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode n1 = cluster.node(1);
            Path backup = Files.createDirectory(cluster.folder().resolve("continuous"));
            for (AgentNode node : cluster.nodes(1, 2, 3, 4, 5)) {
                node.environment("NODE_AGENT_BACKUP_CONTINUOUS_TARGET", backup.toString());
                // Keep the log short, so that joining members need a snapshot.
                node.environment("NODE_AGENT_SNAPSHOT_ENTRIES", "100");
                node.environment("NODE_AGENT_LOG_TAIL_ENTRIES", "50");
            }
            former.form(cluster.nodes(1, 2, 3));
            Diagnostics.saveOnFailure(cluster, () -> {
                commandsWorkOnOlderNode(n1);
                former.ok(n1, "sql", "--create", "app", "-c", "CREATE TABLE step (n INTEGER PRIMARY KEY)");
                former.ok(n1, "sql", "app", "-c", SqlInsertLoad.CREATE_TABLE);
                former.ok(n1, "quota", "set", "/tenant/", "--keys", "1");
                String firstBase = awaitBaseBackup(backup);
                try (SqlInsertLoad inserts = new SqlInsertLoad(cluster.nodes(1, 2, 3), former)) {
                    try (RecordedLoad load = new RecordedLoad(cluster, cluster.nodes(1, 2, 3))) {
                        inserts.awaitProgress();
                        joinAcrossVersions(former, cluster);
                        if (Effort.isFull()) { // UpgradeTest covers a broken binary without load
                            checkBrokenBinariesAreRolledBack(former, cluster);
                        }
                        upgradeAndRollBackOne(former, n1);
                        inserts.awaitProgress();
                        allAreUpgradedAtOnce(cluster.nodes(1, 2, 3, 4));
                        load.judge();
                    }
                    cluster.awaitSameHash();
                    inserts.awaitProgress();
                    finalizeUpgrade(n1, former.release());
                    checkRollbackIsRefused(former, n1);
                    inserts.awaitProgress();
                    inserts.close();
                    cluster.awaitSameHash();
                    restoreContinuousBackup(cluster, backup, firstBase);
                    inserts.judge(cluster.nodes()); // including the restored node
                }
                everyNodeHasTheSqlRows(cluster);
            });
        }
    }

    /** Runs this build's commands against a node of the previous release. */
    private static void commandsWorkOnOlderNode(AgentNode older) throws Exception {
        assertThat(older.roles()).hasSize(3).containsValue("voter");
        assertThat(older.members()).hasSize(3);
        older.ok("backup", "create", "-f", older.directory() + "-backup.db");
        older.awaitStatus(AgentNode.OK);
        assertThat(older.run("sql", "app", "-c", "SELECT 1").err()).contains("before 0.7");
        assertThat(older.exits(WARNINGS, "upgrade", "check").out().lines().filter(line -> !line.endsWith("(pass)")))
                .singleElement()
                .asString()
                .startsWith("last backup: no scheduled backup exists yet");
        assertThat(older.ok("upgrade").out()).contains("All nodes run an older version", "node-agent upgrade check");
    }

    /** Joins an old node to a new leader and a new node to an old leader. Each must install a snapshot. */
    private static void joinAcrossVersions(FormerBuild former, AgentCluster cluster) throws Exception {
        AgentNode n1 = cluster.node(1);
        AgentNode n4 = cluster.node(4);
        AgentNode n5 = cluster.node(5);
        n1.ok("restart");
        n1.ok("move-leader", n1.name());
        n1.ok("sql", "app", "-c", "INSERT INTO step VALUES (1)"); // this build leads followers of the previous release
        // The load alone may not have exceeded the snapshot interval yet, so write enough entries to compact the log.
        n1.ok("sql", "app", "-c", "CREATE TABLE filler (n);" + "INSERT INTO filler VALUES (0);".repeat(200));
        former.ok(n4, n4.joining(n1.token()));
        cluster.node(2).ok("certs", "renew");

        former.ok(n1, "restart"); // now every possible leader runs the old release
        n5.joinBy(n1, "--tls-san", "lb.example.org");
        assertThat(Pem.certificates(Files.readString(n5.pki("node.crt"))).get(0).getSubjectAlternativeNames())
                .contains(List.of(DNS_NAME, "lb.example.org"));
        n5.ok("certs", "renew");
        n5.ok("sql", "app", "-c", "INSERT INTO step VALUES (2)");

        assertThat(Files.readString(n4.directory().resolve("node.log"))).contains("installed a snapshot");
        assertThat(Files.readString(n5.directory().resolve("node.log"))).contains("installed a snapshot");
    }

    private static void finalizeUpgrade(AgentNode node, Release previous) throws Exception {
        assertThat(node.status().get("clusterVersion").getAsString()).isEqualTo(previous.toString());
        node.ok("upgrade", "finalize", "--yes");
        assertThat(node.ok("quota", "list").out()).contains("/tenant/");
        assertThat(node.status().get("clusterVersion").getAsString()).isEqualTo(Release.THIS.toString());
    }

    /** Waits until the continuous backup has a complete base backup, and returns the name of the oldest. */
    private static String awaitBaseBackup(Path target) throws Exception {
        Path bases = target.resolve("bases");
        Waiting.until(
                "a base backup",
                Duration.ofSeconds(UPGRADE_SECONDS),
                () -> Files.isDirectory(bases) && oldestBase(bases).isPresent());
        return oldestBase(bases).orElseThrow();
    }

    private static Optional<String> oldestBase(Path bases) throws IOException {
        try (Stream<Path> files = Files.list(bases)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("\\d+-.*-r\\d+")) // not an unfinished upload
                    .min(String::compareTo);
        }
    }

    /**
     * Restores the continuous backup on a fresh host. The previous release began the backup, and this build continued
     * it.
     */
    @SafetyVerdict
    private static void restoreContinuousBackup(AgentCluster cluster, Path target, String firstBase) throws Exception {
        AgentNode source = cluster.node(1);
        long revision = EtcdClients.put(source.channel(), "last", "");
        Waiting.until(
                "the upload of revision " + revision,
                Duration.ofSeconds(UPGRADE_SECONDS),
                () -> source.status()
                                .getAsJsonObject("continuousBackup")
                                .get("revision")
                                .getAsLong()
                        >= revision);
        assertThat(source.ok("backup", "list", target.toString()).out().lines())
                .as("ranges without a gap")
                .hasSize(1);
        assertThat(target.resolve("bases").resolve(firstBase)).exists();

        AgentNode fresh = cluster.node(6);
        assertThat(fresh.ok(
                                "restore",
                                target.toString(),
                                "--name",
                                fresh.name(),
                                "--advertise",
                                fresh.address(),
                                "--no-continue-backup")
                        .all())
                .doesNotContain("verified only in part");
        assertThat(fresh.stored()).containsEntry("last", revision).containsAllEntriesOf(source.stored());
    }

    @SafetyVerdict
    private static void everyNodeHasTheSqlRows(AgentCluster cluster) throws Exception {
        for (AgentNode node : cluster.nodes()) {
            assertThat(node.ok("sql", "app", "-c", "SELECT 'steps ' || group_concat(n, '+') FROM step")
                            .out())
                    .as(node.name())
                    .contains("steps 1+2");
        }
    }

    private static void checkBrokenBinariesAreRolledBack(FormerBuild former, AgentCluster cluster) throws Exception {
        AgentNode node = cluster.node(1);
        Path dying = LauncherCopy.replaceRunCommand(LauncherCopy.create(cluster, "dying"), "exit 1");
        checkRolledBack(former, node, dying);
        Path database = node.directory().resolve("db/quorlite.db");
        Path harmful = LauncherCopy.replaceRunCommand(
                LauncherCopy.create(cluster, "harmful"),
                "head -c 65536 /dev/urandom >'" + database + "'; echo 'it cannot read the data' >&2; exit 11");
        checkRolledBack(former, node, harmful);
    }

    private static void checkRolledBack(FormerBuild former, AgentNode node, Path program) throws Exception {
        CommandResult upgrade = node.begin(program, "upgrade", "run").await(UPGRADE_SECONDS);
        assertThat(upgrade.exitCode()).as(upgrade.all()).isNotZero();
        assertThat(upgrade.err()).contains("is serving again with version " + former.release());
    }

    /** Upgrades one node and rolls it back. The old binary must continue with the data that the new one wrote. */
    private static void upgradeAndRollBackOne(FormerBuild former, AgentNode node) throws Exception {
        changes(node.begin("upgrade", "run"));
        assertThat(node.runs(Launcher.path())).isTrue();

        changes(node.begin("upgrade", "rollback"));
        assertThat(node.runs(former.launcher())).isTrue();
    }

    private static void changes(RunningCommand command) throws Exception {
        CommandResult done = command.await(UPGRADE_SECONDS);
        done.expect(AgentNode.OK, "upgrade");
    }

    /** Checks that after finalization both {@code upgrade rollback} and a direct start of the old binary fail. */
    private static void checkRollbackIsRefused(FormerBuild former, AgentNode node) throws Exception {
        assertThat(node.exits(VERSION_SKEW, "upgrade", "rollback").err())
                .contains("Cannot roll back: the cluster is finalized");
        node.ok("stop");
        CommandResult refused = node.begin(former.launcher(), "run").await(UPGRADE_SECONDS);
        assertThat(refused.exitCode()).as(refused.all()).isNotZero();
        assertThat(refused.all()).contains("install version " + Release.THIS);
        node.ok("start");
    }

    /** Starts the upgrade on all hosts concurrently. */
    private static void allAreUpgradedAtOnce(List<AgentNode> nodes) throws Exception {
        List<RunningCommand> upgrades = new ArrayList<>();
        for (AgentNode node : nodes) {
            upgrades.add(node.begin("upgrade", "run"));
        }
        for (RunningCommand upgrade : upgrades) {
            changes(upgrade);
        }
    }
}
