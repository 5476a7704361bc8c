package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Operates two servers and an arbiter with the small profile and a small heap. */
class ArbiterIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static void awaitLeader(AgentCluster cluster, AgentNode node) throws InterruptedException {
        Waiting.until(node.name() + " to lead", LIMIT, () -> cluster.leader() == node);
    }

    private static boolean isMadeBy(JsonObject status, String backup, AgentNode node) {
        JsonObject state = status.getAsJsonObject(backup);
        return state != null
                && state.has("node")
                && state.get("node").getAsString().equals(node.name());
    }

    @Test
    void arbiterLeadsOnlyBrieflyAndMakesNoBackupsWhileAServerIsAMember() throws Exception {
        try (AgentCluster cluster = AgentCluster.of(2)) {
            AgentNode a = cluster.node(1);
            AgentNode b = cluster.node(2);
            AgentNode arbiter = cluster.node(3);
            arbiter.environment("NODE_AGENT_PROFILE", "small");
            arbiter.environment("NODE_AGENT_HEAP", "64m");
            assertThat(arbiter.ok(arbiter.joining(a.token(), "--role", "arbiter"))
                            .all())
                    .contains(
                            "client endpoints: " + a.url() + "," + b.url() + "\n",
                            "WARNING: W-ARBITER-HEAP: the heap of the arbiter n3");
            assertThat(a.ok("members", "-o", "wide").out())
                    .contains("arbiter", b.url())
                    .doesNotContain(arbiter.url());
            assertThat(a.exits(AgentNode.REFUSED, "move-leader", "n3").err()).contains("n3 is an arbiter");

            // Only A and the arbiter have these writes.
            b.kill();
            Map<String, Long> acknowledged = new TreeMap<>();
            for (int i = 0; i < 200; i++) {
                acknowledged.put("key" + i, EtcdClients.put(a.channel(), "key" + i, "value"));
            }
            a.kill();
            b.ok("start");
            awaitLeader(cluster, b);
            b.awaitHas(acknowledged);
            assertThat(arbiter.log()).contains("is an arbiter, and transfers the leadership");

            // The arbiter is the only running follower, and would otherwise be the first choice.
            Path target = Files.createDirectory(cluster.folder().resolve("target"));
            b.ok("backup", "schedule", "--every", "5s");
            b.ok("config", "set", "backup.continuous.target=" + target);
            Waiting.until("backups by B", LIMIT, () -> {
                JsonObject status = b.status();
                return isMadeBy(status, "backup", b) && isMadeBy(status, "continuousBackup", b);
            });
            assertThat(arbiter.run("backup", "drill").err()).contains("it is an arbiter");
            assertThat(arbiter.directory().resolve("backups")).doesNotExist();

            b.ok("remove-node", "n1", "--yes");
            assertThat(b.exits(AgentNode.REFUSED, "remove-node", "n2", "--yes").err())
                    .contains("only arbiters would remain");

            b.kill();
            arbiter.ok("stop");
            arbiter.ok("recover", "force-single", "--i-accept-data-loss");
            arbiter.forgetChannel();
            arbiter.awaitHas(acknowledged);
            Waiting.until("a backup by the arbiter", LIMIT, () -> isMadeBy(arbiter.status(), "backup", arbiter));
            assertThat(arbiter.run("status").out()).contains("the arbiter n3 is the leader");

            AgentNode replacement = cluster.node(4);
            replacement.joinBy(arbiter);
            awaitLeader(cluster, replacement);
        }
    }
}
