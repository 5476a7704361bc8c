package io.quorlite.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.fixture.LauncherCopy;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Upgrade and rollback of a node's binary. Both binaries are copies of this build in separate directories. */
@RealTime
@Full
class UpgradeTest {
    private static final long COMMAND_SECONDS = 120;
    private static final int CONFLICT = 9;
    private static final int CORRUPTION = 11;

    private static CommandResult typed(AgentNode node, Path program, String... arguments) throws Exception {
        return node.begin(program, arguments).await(COMMAND_SECONDS);
    }

    @Test
    @Hunt // in the gate, FormerReleaseTest upgrades a node and rolls it back
    void upgradesNodeAndRollsBack() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode node = cluster.node(1);
            node.init();
            Path next = LauncherCopy.create(cluster, "next");

            CommandResult upgraded = typed(node, next, "upgrade", "run");
            assertThat(upgraded.exitCode()).as(upgraded.all()).isZero();
            assertThat(node.runs(next)).isTrue();

            CommandResult back = typed(node, next, "upgrade", "rollback");
            assertThat(back.exitCode()).as(back.all()).isZero();
            assertThat(node.runs(Launcher.path())).isTrue();
        }
    }

    /** The lock names its holder by an index into the members, which a join, a rejoin or a removal shifts. */
    @Test
    void releasesLockAfterMembershipHasChanged() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(3)) {
            List<AgentNode> byId = cluster.node(1).status().getAsJsonArray("members").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .sorted(Comparator.comparing(member -> member.get("id").getAsString()))
                    .map(member -> cluster.node(member.get("name").getAsString()))
                    .toList();
            AgentNode first = byId.get(0);
            AgentNode last = byId.get(2);
            Path paused = cluster.folder().resolve("paused");
            Path next = LauncherCopy.replaceRunCommand(
                    LauncherCopy.create(cluster, "next"),
                    ": >'%1$s'; for _ in $(seq 600); do [ ! -e '%1$s' ] || sleep 0.1; done; jvm node -cp \"$classes\" io.quorlite.agent.Main \"$@\""
                            .formatted(paused));

            RunningCommand upgrade = last.begin(next, "upgrade", "run");
            Waiting.until(
                    "the start of the new binary", Duration.ofSeconds(COMMAND_SECONDS), () -> Files.exists(paused));
            int printed = upgrade.output().length();
            first.kill(); // the command keeps the lock while a member is down
            Files.delete(paused);
            Waiting.until(
                    "the wait for " + first.name(),
                    Duration.ofSeconds(COMMAND_SECONDS),
                    () -> !upgrade.isAlive()
                            || upgrade.output().indexOf("waiting: " + first.name() + " is ", printed) >= 0);
            last.ok("remove-node", first.name(), "--yes");
            upgrade.await(COMMAND_SECONDS).expect(AgentNode.OK, "upgrade");

            typed(last, next, "upgrade", "rollback", "--timeout", "30s").expect(AgentNode.OK, "rollback");
        }
    }

    @Test
    void rollsBackBrokenBinaryAndResumesKilledUpgrade() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode node = cluster.node(1);
            node.init();
            Path broken = LauncherCopy.replaceRunCommand(
                    LauncherCopy.create(cluster, "broken"), "echo 'it cannot read the data' >&2; exit 11");

            CommandResult failed = typed(node, broken, "upgrade", "run");
            assertThat(failed.exitCode()).as(failed.all()).isEqualTo(CORRUPTION);
            assertThat(failed.err()).contains("is serving again", "it cannot read the data");
            assertThat(node.runs(Launcher.path())).isTrue();

            RunningCommand killed = node.begin(
                    LauncherCopy.replaceRunCommand(LauncherCopy.create(cluster, "hanging"), "exec sleep 600"),
                    "upgrade",
                    "run");
            Path change = node.directory().resolve("upgrade/change.json");
            Waiting.until(
                    "the stop of the old program",
                    Duration.ofSeconds(COMMAND_SECONDS),
                    () -> Files.readString(change).contains("ARRIVING"));
            Path next = LauncherCopy.create(cluster, "next");
            assertThat(typed(node, next, "upgrade", "run").exitCode())
                    .as("while another command is at it")
                    .isEqualTo(CONFLICT);
            killed.killAll();

            CommandResult again = typed(node, next, "upgrade", "run");
            assertThat(again.exitCode()).as(again.all()).isZero();
            assertThat(node.runs(next)).isTrue();
        }
    }
}
