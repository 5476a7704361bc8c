package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** Joins that crash, run concurrently, or run while a member is down. No node may remain partially joined. */
@Full
@RealTime
class JoinCrashTest {
    private static final Duration STEP_MAX = Duration.ofSeconds(60);

    @Test
    void crashedJoinEitherCompletesOrLeavesNoMember() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(1)) {
            AgentNode n1 = cluster.node(1);
            AgentNode lost = cluster.host("lost", cluster.node(9).address());
            String lostToken = n1.token();
            killAt(lost, lost.joining(lostToken, "--timeout", "10s"), () -> has(lost, "joining"));

            removeAbandonedJoin(n1, cluster.node(8));
            crashJoinAtEachStep(n1, cluster.node(2));
            twoAtOnce(n1, cluster.node(3), cluster.node(4));

            Waiting.until("the lost one's use of the token to be given back", STEP_MAX, () -> uses(n1, lostToken) == 0);
            assertThat(n1.members()).containsExactly("n1", "n2", "n3", "n4");
            whileAMemberIsDown(n1, cluster.node(3), cluster.node(5), lostToken);
            try {
                whileTheLeaderDies(cluster, cluster.node(6));
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + cluster.logs(), e);
            }
        }
    }

    /** Checks that {@code remove-node} cancels an abandoned join immediately, without the five-minute timeout. */
    private static void removeAbandonedJoin(AgentNode n1, AgentNode gone) throws Exception {
        String token = n1.token();
        killAt(gone, gone.joining(token), () -> has(gone, "joining"));
        assertThat(uses(n1, token)).isEqualTo(1);
        n1.ok("remove-node", gone.name(), "--yes");
        assertThat(uses(n1, token)).isZero();
    }

    /** Kills the join at successive steps. Each attempt must resume from the previous attempt's state. */
    private static void crashJoinAtEachStep(AgentNode n1, AgentNode n2) throws Exception {
        String token = n1.token();
        String[] join = n2.joining(token);
        killAt(n2, join, () -> has(n2, "pki/join.key"));
        killAt(n2, join, () -> has(n2, "joining"));
        killAt(n2, join, () -> has(n2, "pki/node.crt"));
        killAt(n2, join, () -> n2.process().isPresent());
        killAt(n2, join, () -> n2.log().contains("observed a leader change leader="));
        killAt(n2, join, () -> n2.log().contains("the members are [n1, n2]"));

        RunningCommand command = n2.begin(join);
        until(command, () -> n2.process().isPresent());
        command.killSparingNode(); // the node keeps running, and the next attempt finds it
        CommandResult again = n2.ok(join);
        assertThat(again.out()).contains("earlier attempt found", "n2 joined cluster");
        assertThat(n1.members()).containsExactly("n1", "n2");
        assertThat(uses(n1, token)).isEqualTo(1);
    }

    private static void twoAtOnce(AgentNode n1, AgentNode a, AgentNode b) throws Exception {
        String token = n1.token("--uses", "2");
        RunningCommand first = a.begin(a.joining(token));
        RunningCommand second = b.begin(b.joining(token));
        CommandResult firstDone = first.await(120);
        CommandResult secondDone = second.await(120);
        assertThat(firstDone.exitCode()).as(firstDone.all() + a.log()).isEqualTo(AgentNode.OK);
        assertThat(secondDone.exitCode()).as(secondDone.all() + b.log()).isEqualTo(AgentNode.OK);
        assertThat(uses(n1, token)).isEqualTo(2);
    }

    /** Joins while a member is down, reusing the token of the abandoned join. */
    private static void whileAMemberIsDown(AgentNode n1, AgentNode dead, AgentNode newcomer, String token)
            throws Exception {
        dead.kill();
        newcomer.ok(newcomer.joining(token));
        n1.ok("remove-node", dead.name(), "--yes");
        assertThat(n1.members()).containsExactly("n1", "n2", "n4", "n5");
        n1.ok("status", "--wait", "ha", "--timeout", "60s");
    }

    /** Kills the leader during a join. The next leader must complete the join from the system records. */
    private static void whileTheLeaderDies(AgentCluster cluster, AgentNode newcomer) throws Exception {
        AgentNode n1 = cluster.node(1);
        AgentNode leader = cluster.node(n1.leader());
        AgentNode other = leader.name().equals("n1") ? cluster.node(2) : n1;
        RunningCommand command = newcomer.begin(newcomer.joining(other.token()));
        until(command, () -> has(newcomer, "joining"));
        leader.kill();
        CommandResult done = command.await(120);
        assertThat(done.exitCode()).as(done.all() + newcomer.log()).isEqualTo(AgentNode.OK);
        assertThat(other.members()).containsExactly("n1", "n2", "n4", "n5", "n6");
        assertThat(other.leader()).isNotEqualTo(leader.name()).isNotEmpty();
    }

    private static void killAt(AgentNode node, String[] join, Callable<Boolean> point) throws Exception {
        RunningCommand command = node.begin(join);
        until(command, point);
        command.killAll();
        node.kill();
        // The command may have started the node while it was being killed. That node has no pid file yet.
        for (ProcessHandle started : ProcessHandle.allProcesses()
                .filter(process -> process.info()
                        .commandLine()
                        .orElse("")
                        .contains(node.directory().toString()))
                .toList()) {
            started.destroyForcibly();
            Waiting.until("the node to exit", STEP_MAX, () -> !started.isAlive());
        }
    }

    /** Waits until the join reaches {@code point}, and fails if the command has already exited. */
    private static void until(RunningCommand command, Callable<Boolean> point) throws Exception {
        Waiting.until("a step of the join", STEP_MAX, () -> point.call() || !command.isAlive());
        assertThat(command.isAlive())
                .as("the join was over: " + command.output())
                .isTrue();
    }

    private static boolean has(AgentNode node, String file) {
        return Files.exists(node.directory().resolve(file));
    }

    private static int uses(AgentNode n1, String token) throws Exception {
        String id = JsonParser.parseString(
                        n1.ok("token", "inspect", token, "-o", "json").out())
                .getAsJsonObject()
                .get("id")
                .getAsString();
        JsonObject all = JsonParser.parseString(
                        n1.ok("token", "list", "-o", "json").out())
                .getAsJsonObject();
        for (JsonElement each : all.getAsJsonArray("tokens")) {
            if (each.getAsJsonObject().get("id").getAsString().equals(id)) {
                return each.getAsJsonObject().get("uses").getAsInt();
            }
        }
        throw new AssertionError("no token " + id + " in " + all);
    }
}
