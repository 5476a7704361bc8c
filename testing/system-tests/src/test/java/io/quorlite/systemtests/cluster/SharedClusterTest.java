package io.quorlite.systemtests.cluster;

import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Runs scenarios on one cluster of three nodes with default settings, to save the starts of further clusters. A
 * scenario begins with {@code n1} as the leader, must tolerate existing keys, and must leave three running voters
 * unless it is the last. Each test also runs alone.
 */
@Full
@RealTime
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedClusterTest {
    private @Nullable AgentCluster cluster;

    @Test
    @Order(1)
    void restoresAllNodesWhileClientsWrite() throws Throwable {
        run(RestoreRunningScenario::run);
    }

    @Test
    @Order(2)
    void writesContinueThroughRollingRestartsAndLeaderKills() throws Throwable {
        run(FailoverScenario::run);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void refusesToRevokeVoterThatQuorumNeeds() throws Throwable {
        run(RevocationQuorumScenario::run);
    }

    /** Discards the cluster after a failure, so that the next scenario does not fail for the same reason. */
    private void run(ThrowingConsumer<AgentCluster> scenario) throws Throwable {
        if (cluster == null) {
            cluster = AgentCluster.of(3);
        }
        try {
            cluster.node(1).awaitStatus(AgentNode.OK);
            cluster.node(1).ok("move-leader", "n1");
            scenario.accept(cluster);
        } catch (Throwable failure) {
            closeCluster();
            throw failure;
        }
    }

    @AfterAll
    void closeCluster() throws Exception {
        try (AgentCluster closing = cluster) {
            cluster = null;
        }
    }
}
