package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Builds a highly available cluster from scratch and operates it, using only CLI commands. */
@Full
@RealTime
@SafetyVerdict
class GoldenPathTest {
    private static final int NOT_RUNNING = 3;
    private static final int CONFLICT = 9;
    private static final int DEGRADED = 12;

    /** Three times the time that is promised for an idle machine. */
    private static final Duration THREE_NODES_MAX = Duration.ofMinutes(3);

    @Test
    void buildsThreeNodeClusterThenLosesAndRegainsNode() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            cluster.nodes(1, 2, 3).forEach(AgentNode::runCommandsAsProcesses);
            grow(cluster);
            defragment(cluster);
            loseOneAndGetItBack(cluster);
            drainOneFromElsewhere(cluster);
            leaveAndComeBack(cluster);
        }
    }

    private static void grow(AgentCluster cluster) throws Exception {
        AgentNode n1 = cluster.node(1);
        long startNanos = System.nanoTime();
        assertThat(n1.ok("init", "--name", "n1", "--advertise", n1.address()).out())
                .contains(
                        "cluster CA created sha256:",
                        "HA: no (1 node, tolerates 0 failures). Add two more: node-agent");
        assertThat(n1.ok("status").out()).contains("HA no (1 node, tolerates 0 failures)");
        assertThat(n1.ok("add-node").out())
                .contains("Run this on the new node (valid 1 h, once):", n1.address() + ":2382", "Token id: ");

        CommandResult second = cluster.node(2).ok(cluster.node(2).joining(n1.token()));
        assertThat(second.out())
                .contains(
                        n1.address() + ":2382 reached, CA verified",
                        "certificate issued for n2",
                        "promoted to voter",
                        "HA: no (2 voters tolerate 0 failures). Add one more node.");
        assertThat(n1.ok("status").out()).contains("WARNING: W-TWO-VOTERS: 2 voters tolerate 0 failures");
        // Any member can issue and accept tokens.
        CommandResult third =
                cluster.node(3).ok(cluster.node(3).joining(cluster.node(2).token(), "-o", "json"));
        assertThat(third.out().lines())
                .allSatisfy(line -> assertThat(JsonParser.parseString(line))
                        .satisfies(step -> assertThat(
                                        step.getAsJsonObject().get("type").getAsString())
                                .isIn("done", "progress", "result")));
        assertThat(third.out()).contains("\"role\":\"voter\",\"ha\":true,\"faultTolerance\":1");

        cluster.node(3).ok("status", "--wait", "ha", "--timeout", "60s");
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        System.out.println("three nodes from nothing to HA yes: " + took.toMillis() + " ms");
        assertThat(took).isLessThan(THREE_NODES_MAX);
        assertThat(cluster.node(2).members()).containsExactly("n1", "n2", "n3");
        assertThat(cluster.node(3).ok("status", "-o", "json").out()).contains("\"ha\":true", "\"faultTolerance\":1");
    }

    /** Defragments the cluster. The leader goes last and keeps its leadership. */
    private static void defragment(AgentCluster cluster) throws Exception {
        AgentNode leader = cluster.leader();
        long term = leader.status().get("term").getAsLong();
        CommandResult done = cluster.node(1).ok("defrag", "--cluster", "--pause", "0s", "-o", "json");
        String last = done.out().lines().reduce((before, line) -> line).orElseThrow();
        JsonArray members = JsonParser.parseString(last).getAsJsonObject().getAsJsonArray("members");
        assertThat(members)
                .hasSize(3)
                .allSatisfy(member -> assertThat(
                                member.getAsJsonObject().get("complete").getAsBoolean())
                        .isTrue());
        assertThat(members.get(2).getAsJsonObject().get("name").getAsString()).isEqualTo(leader.name());
        assertThat(leader.status().get("term").getAsLong()).isEqualTo(term);
    }

    private static void loseOneAndGetItBack(AgentCluster cluster) throws Exception {
        AgentNode n1 = cluster.node(1);
        AgentNode n2 = cluster.node(2);
        n2.ok("stop");
        n1.awaitStatus(DEGRADED);
        assertThat(n1.exits(AgentNode.REFUSED, "remove-node", "n3", "--yes").err())
                .contains(
                        "Refused: removing n3 would leave 1 of the 2 healthy voters needed for a quorum. Bring n2 back");
        assertThat(n1.exits(DEGRADED, "defrag", "--cluster", "--pause", "0s").out())
                .contains("n2: ", "Defragmentation is incomplete.");
        assertThat(n2.run("status").exitCode()).isEqualTo(NOT_RUNNING);

        n2.ok("start");
        n1.awaitStatus(AgentNode.OK);
        assertThat(n1.ok("move-leader", "n3").out()).contains("n3");
        assertThat(n1.ok("status", "-o", "quiet").out())
                .as("asked in the moment of an election")
                .isEqualTo("ha\n");
    }

    /** Drains a node from a host without a node, using an admin certificate. */
    private static void drainOneFromElsewhere(AgentCluster cluster) throws Exception {
        AgentNode n1 = cluster.node(1);
        AgentNode elsewhere = cluster.node(4);
        elsewhere.environment("NODE_AGENT_ENDPOINT", "https://" + n1.address() + ":2382");
        elsewhere.environment("NODE_AGENT_CACERT", n1.pki("ca.crt").toString());
        elsewhere.environment("NODE_AGENT_CERT", n1.pki("admin.crt").toString());
        elsewhere.environment("NODE_AGENT_KEY", n1.pki("admin.key").toString());

        elsewhere.ok("drain", "n2");
        Waiting.until(
                "n2 without a vote",
                Duration.ofSeconds(60),
                () -> !"voter".equals(n1.roles().get("n2")));
        elsewhere.ok("undrain", "n2");
        elsewhere.ok("status", "--wait", "ha", "--timeout", "60s");
    }

    private static void leaveAndComeBack(AgentCluster cluster) throws Exception {
        AgentNode n1 = cluster.node(1);
        AgentNode n2 = cluster.node(2);
        assertThat(n2.ok("leave", "--yes").out()).contains("n2 left cluster", "Its data remains in");
        assertThat(n1.members()).containsExactly("n1", "n3");
        CommandResult started = n2.exits(CONFLICT, "start");
        assertThat(started.err()).contains("was removed from its cluster").doesNotContain("\tat ");

        String token = n1.token();
        assertThat(n2.exits(CONFLICT, n2.joining(token)).err()).contains("Use --reset to move it to");
        assertThat(n2.ok(n2.joining(token, "--reset")).out()).contains("old data moved");
        assertThat(n1.members()).containsExactly("n1", "n2", "n3");
        List<String> kept;
        try (var entries = Files.list(cluster.folder())) {
            kept = entries.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith("n2.old-"))
                    .toList();
        }
        assertThat(kept).as("what n2 had before").hasSize(1);
    }
}
