package io.quorlite.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.faults.cluster.WallClock;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.FileDamage;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the messages about a fault name its cause, and that the steps which they advise work. */
@Full
@RealTime
class AdviceIT {
    @Test
    void statusAdvisesSalvageAndARestoreOfCorruptDataCanBeUndone() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(1)) {
            AgentNode node = cluster.node(1);
            String backup = cluster.folder().resolve("night.db").toString();
            node.ok("sql", "--create", "shop", "-c", "CREATE TABLE t AS SELECT 'fragile' AS v");
            EtcdClients.put(node.channel(), "/old", "fragile");
            node.ok("backup", "create", "-f", backup);
            EtcdClients.put(node.channel(), "/today", "value");
            node.ok("stop", "--yes");
            FileDamage.replace(node.directory().resolve("db/quorlite.db"), "fragile", "XXXXXXX");
            node.ok("start");
            node.ok("sql", "shop", "-c", "SELECT v FROM t");
            FileDamage.replace(node.directory().resolve("db/sql/1.db"), "fragile", "XXXXXXX");

            Waiting.until(
                    "the scrub", EveryFeature.LIMIT, () -> node.run("status").exitCode() != 0);
            assertThat(node.run("status").out())
                    .containsSubsequence("corrupt key /old at revision 2", "recover salvage", "Restore only");

            String report = node.ok("restore", backup, "--yes").out();
            assertThat(report)
                    .containsSubsequence(
                            "a salvage keeps", "backup restored", "LACKS", "/old", "the SQL database shop");
            String undo = Pattern.compile("db/before-\\S+\\.db")
                    .matcher(report)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group();
            node.ok("restore", node.directory().resolve(undo).toString(), "--yes");
            node.forgetChannel();
            assertThat(node.stored()).containsOnlyKeys("/today");
        }
    }

    @Test
    void salvageOnAFullDiskSaysHowMuchSpaceItNeeds() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(1)) {
            AgentNode node = cluster.node(1);
            EtcdClients.put(node.channel(), "key", "x".repeat(1 << 20));
            node.ok("stop", "--yes");
            Files.createDirectory(cluster.folder().resolve("small"));
            String script =
                    "cd \"$1\"/.. && mount -t tmpfs -o size=200m tmpfs small && echo mounted && cp -a \"$1\" small/n"
                            + " && { cat /dev/zero >small/filler; truncate -s -500K small/filler; } && exec \"$0\" recover salvage --data-dir small/n";

            CommandResult result = CommandResult.run(
                    Path.of("unshare"),
                    cluster.folder(),
                    "--map-root-user",
                    "--mount",
                    "sh",
                    "-c",
                    script,
                    Launcher.path().toString(),
                    node.directory().toString());

            assumeTrue(result.out().contains("mounted"), "needs a mount namespace");
            assertThat(result.err())
                    .contains("the copy may need", "Nothing was changed")
                    .doesNotContain("SQLITE_FULL");
        }
    }

    @Test
    void statusNamesAClockThatIsYearsOff() throws Exception {
        assumeTrue(Commands.has("cc"), "needs a C compiler");
        try (AgentCluster cluster = AgentCluster.of(1)) {
            WallClock clock = new WallClock(
                    WallClock.compile(cluster.folder()), cluster.folder().resolve("clock"));
            AgentNode wrong = cluster.node(2);
            clock.environment().forEach(wrong::environment);
            wrong.runCommandsAsProcesses();
            wrong.joinBy(cluster.node(1));

            clock.set(Duration.ofDays(-1_000), 1);
            assertThat(cluster.node(1).run("status").out()).contains("the clock of n2 reads");
            assertThat(wrong.run("status").out()).containsSubsequence("Correct that clock", "rotate-ca");

            clock.set(Duration.ofDays(1_000), 1);
            assertThat(wrong.run(
                                    "status",
                                    "--endpoint",
                                    "https://" + cluster.node(1).address() + ":2382")
                            .err())
                    .contains("has expired", "this host's clock reads");

            clock.set(Duration.ZERO, 1);
            assertThat(cluster.node(1).run("status").out()).doesNotContain("the clock of");
        }
    }
}
