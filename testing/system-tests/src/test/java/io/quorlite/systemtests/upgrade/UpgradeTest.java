package io.quorlite.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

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
