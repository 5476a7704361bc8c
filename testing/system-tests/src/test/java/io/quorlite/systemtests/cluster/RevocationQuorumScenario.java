package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import java.time.Duration;

/**
 * With one voter down, revoking another voter's certificates is refused, and {@code status} reports the true fault
 * tolerance.
 */
final class RevocationQuorumScenario {
    private static final int DEGRADED = 12;

    private RevocationQuorumScenario() {}

    static void run(AgentCluster cluster) throws Exception {
        AgentNode n1 = cluster.node(1);
        AgentNode n3 = cluster.node(3);
        n1.awaitStatus(AgentNode.OK);
        assertThat(n1.status().get("faultTolerance").getAsInt()).isEqualTo(1);
        cluster.node(2).kill();
        // The leader heard from n2 a moment ago, so it does not yet consider n2 down.
        Waiting.until(
                "n2 to be down",
                Duration.ofSeconds(60),
                () -> "down".equals(n1.roles().get("n2")));
        n1.awaitStatus(DEGRADED);

        JsonObject status = n1.status();
        assertThat(status.get("faultTolerance").getAsInt()).isZero();
        assertThat(n1.run("status").out()).contains("HA no (2 of 3 voters respond, tolerates 0 failures)");

        assertThat(n1.exits(AgentNode.REFUSED, "certs", "revoke", "n3", "--yes").err())
                .contains(
                        "Refused: revoking the certificates of n3 would leave 1 of the 2 healthy voters",
                        "Bring n2 back");
        n1.exits(DEGRADED, "status"); // and not NO_LEADER
        assertThat(n3.status().get("leader").isJsonNull()).isFalse();

        cluster.node(2).ok("start", "--timeout", "120s");
        n1.awaitStatus(AgentNode.OK);
        assertThat(n1.ok("certs", "revoke", "n3", "--yes").out()).contains("To remove it: node-agent remove-node n3");
        Waiting.until(
                "the cluster to count without n3",
                Duration.ofSeconds(60),
                () -> n1.status().get("faultTolerance").getAsInt() == 0);
        n1.ok("remove-node", "n3", "--yes");
        n1.ok("certs", "revoke", "n3", "--yes"); // a former member can still be revoked by name
        n1.ok("remove-node", "n3", "--yes"); // a retry, as after a lost response
        assertThat(n1.members()).containsExactly("n1", "n2");
    }
}
