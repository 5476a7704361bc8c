package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Recovers a cluster through the CLI after a permanent loss of quorum. */
@Full
@RealTime
@SafetyVerdict
class QuorumLostTest {
    private static final int WRITES = Effort.of(300);
    private static final int CONFLICT = 9;

    @Test
    void memberWithLongestLogFormsNewClusterAndOthersRejoin() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(3)) {
            AgentNode n1 = cluster.node(1);
            AgentNode n2 = cluster.node(2);
            AgentNode n3 = cluster.node(3);
            Map<String, Long> acknowledged = new TreeMap<>(written("all", cluster.nodes(1, 2, 3)));
            n3.kill();
            acknowledged.putAll(written("without-n3", cluster.nodes(1, 2)));
            n1.kill(); // permanently: the host is lost, and with it the quorum

            shorterLogsAndRunningReplicasAreRefused(n2, n3);
            String oldCluster = clusterOf(n3);
            recover(n2, n3);

            assertThat(n2.status().get("clusterId").getAsString()).isNotEqualTo(oldCluster);
            assertThat(n2.members()).containsExactly("n2");
            assertThat(n2.stored()).as("all that was ever acknowledged").containsAllEntriesOf(acknowledged);
            checkOldMemberCannotStart(n2, n3);
            for (AgentNode old : List.of(n3, n1)) {
                old.ok(old.joining(n2.token(), "--reset"));
                old.forgetChannel();
                assertThat(old.stored()).containsAllEntriesOf(acknowledged);
            }
            n2.ok("status", "--wait", "ha", "--timeout", "60s");
            assertThat(asideOf(cluster.folder(), "n1.old-", "n3.old-")).hasSize(2);
        }
    }

    /** The former majority restarts after the recovered node is already serving. */
    @Test
    void formerMajorityDoesNotReviveOldCluster() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(3)) {
            AgentNode n1 = cluster.node(1);
            for (AgentNode node : cluster.nodes()) {
                node.kill();
            }
            n1.ok("recover", "force-single", "--i-accept-data-loss");

            for (AgentNode old : cluster.nodes(2, 3)) {
                old.run("start", "--wait", "none");
            }

            for (AgentNode old : cluster.nodes(2, 3)) {
                Waiting.until(
                        old.name() + " to end, as its cluster is over",
                        Duration.ofMinutes(2),
                        () -> old.process().isEmpty());
                assertThat(old.log()).contains("was replaced: 'recover force-single' turned n1 (");
            }
            n1.ok("status");
        }
    }

    private static void shorterLogsAndRunningReplicasAreRefused(AgentNode n2, AgentNode n3) throws Exception {
        assertThat(n2.exits(CONFLICT, "recover", "force-single").err()).contains("Stop it first: node-agent stop");
        assertThat(n3.exits(AgentNode.REFUSED, "recover", "force-single", "--i-accept-data-loss")
                        .err())
                .contains("Refused: n2 is running, so its Raft log cannot be compared. Stop it");
        n2.ok("stop");
        CommandResult shorter = n3.exits(
                AgentNode.REFUSED,
                "recover",
                "force-single",
                "--i-accept-data-loss",
                "--compare",
                n2.directory().toString());
        assertThat(shorter.err())
                .contains("Refused: the Raft log of n2 (term ", ") is more up to date than that of n3 (term ")
                .contains("Recover on n2 instead.");
    }

    private static void recover(AgentNode n2, AgentNode n3) throws Exception {
        Path position = Files.writeString(
                n3.directory().resolveSibling("n3.json"),
                n3.ok("recover", "inspect", "-o", "json").out());
        CommandResult asked = n2.exits(AgentNode.REFUSED, "recover", "force-single", "--position", position.toString());
        assertThat(asked.out())
                .contains("Not compared: n1. Acknowledged writes that exist only on those nodes will be lost.")
                .contains("n2 becomes the only member of a new cluster, with all ");
        assertThat(asked.err())
                .contains("Nothing was changed.", "--data-dir " + n2.directory() + " --i-accept-data-loss");

        CommandResult done =
                n2.ok("recover", "force-single", "--position", position.toString(), "--i-accept-data-loss");
        assertThat(done.out())
                .contains(
                        "new cluster",
                        "node n2 started",
                        "To add each other node again, run here: node-agent add-node --data-dir " + n2.directory()
                                + "; then: [on that node] node-agent join --reset <token>")
                .contains(
                        "[on n1 at 127.",
                        "[on n3 at " + n3.address() + "] node-agent stop; [on n3] node-agent reset --yes");
        assertThat(asideOf(n2.pki(""), "old-")).as("old certificates").hasSize(1);
        n2.forgetChannel();
    }

    /** Checks that a member with old data refuses to start, even after the new cluster has become unreachable. */
    private static void checkOldMemberCannotStart(AgentNode n2, AgentNode n3) throws Exception {
        String over = "was replaced: 'recover force-single' turned n2 (" + n2.address() + ":2380) into the new cluster";
        assertThat(n3.exits(CONFLICT, "start").err()).contains(over, "node-agent join --reset <token>");
        assertThat(n2.members()).containsExactly("n2");
        n2.ok("stop");
        assertThat(n3.exits(CONFLICT, "start", "--wait", "none").err()).contains(over);
        n2.ok("start");
    }

    private static Map<String, Long> written(String prefix, List<AgentNode> nodes) throws Exception {
        try (SteadyWrites writes = SteadyWrites.begin(prefix, nodes)) {
            writes.awaitMore(WRITES);
            writes.close();
            assertThat(writes.failed()).isEmpty();
            return writes.acknowledged();
        }
    }

    private static String clusterOf(AgentNode node) throws Exception {
        return node.ok("recover", "inspect", "-o", "json").out().replaceAll("(?s).*\"clusterId\":\"(\\w+)\".*", "$1");
    }

    private static List<String> asideOf(Path folder, String... prefixes) throws Exception {
        try (var entries = Files.list(folder)) {
            return entries.map(path -> path.getFileName().toString())
                    .filter(name -> List.of(prefixes).stream().anyMatch(name::startsWith))
                    .toList();
        }
    }
}
