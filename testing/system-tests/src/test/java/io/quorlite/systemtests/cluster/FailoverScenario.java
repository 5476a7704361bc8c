package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Effort;
import java.util.ArrayList;
import java.util.List;

/** Three nodes under load go through a rolling restart, and then through repeated kills of the leader. */
final class FailoverScenario {
    private static final int KILLS = Integer.getInteger("failover.kills", Effort.of(3));
    private static final int WRITES = Effort.of(200);

    /** The longest allowed pause in writes during a leadership transfer, on a machine that is not busy. */
    private static final long TRANSFER_MILLIS_MAX = 500;

    /** The attempts per node. A load spike is unlikely to delay several leadership transfers in a row. */
    private static final int STOPS_MAX = 3;

    /** If writes pause for longer than this without any fault, the machine is too busy for timing assertions. */
    private static final long BUSY_MILLIS = 150;

    private FailoverScenario() {}

    static void run(AgentCluster cluster) throws Exception {
        List<AgentNode> all = cluster.nodes(1, 2, 3);
        Diagnostics.saveOnFailure(cluster, () -> {
            try (SteadyWrites writes = SteadyWrites.begin("failover", all)) {
                writes.awaitMore(WRITES);
                rollingRestart(cluster, writes);
                losingLeaders(cluster, writes);
                writes.giveUp();
                assertThat(writes.failed())
                        .as("writes that an ordinary retry did not mend; retried: " + writes.retried())
                        .isEmpty();
                for (AgentNode node : all) {
                    node.awaitHas(writes.acknowledged());
                }
            }
        });
    }

    private static void rollingRestart(AgentCluster cluster, SteadyWrites writes) throws Exception {
        for (AgentNode node : Effort.isFull() ? cluster.nodes(1, 2, 3) : leaderAndFollower(cluster)) {
            boolean led = cluster.leader() == node;
            List<Long> longPauses = new ArrayList<>();
            while (!isStoppedWithoutAPause(node, led, writes, longPauses)) {
                assertThat(longPauses).as("pauses of writes at hand-overs, ms").hasSizeLessThan(STOPS_MAX);
                node.ok("start");
                if (led) {
                    node.ok("move-leader", node.name());
                }
            }
            node.ok("start");
        }
    }

    /** Returns the leader twice: after its first restart it is a follower. */
    private static List<AgentNode> leaderAndFollower(AgentCluster cluster) throws InterruptedException {
        AgentNode leader = cluster.leader();
        return List.of(leader, leader);
    }

    private static boolean isStoppedWithoutAPause(
            AgentNode node, boolean leads, SteadyWrites writes, List<Long> longPauses) throws Exception {
        long control = pauseOf(writes, () -> {});
        long pause = pauseOf(writes, () -> node.ok("stop"));
        System.out.printf(
                "%s stopped, %s: %d ms without a write; without a stop: %d ms%n",
                node.name(), leads ? "which led" : "which followed", pause, control);
        if (control > BUSY_MILLIS || pause < TRANSFER_MILLIS_MAX) {
            return true;
        }
        longPauses.add(pause);
        return false;
    }

    private static void losingLeaders(AgentCluster cluster, SteadyWrites writes) throws Exception {
        List<Long> pauses = new ArrayList<>();
        for (int kill = 1; kill <= KILLS; kill++) {
            AgentNode leader = cluster.leader();
            pauses.add(pauseOf(writes, leader::kill));
            leader.ok("start");
        }
        System.out.println("leader killed: pauses of writes, ms: " + pauses);
    }

    /**
     * Runs {@code action}, waits for further writes, and returns the longest gap between acknowledgements in
     * milliseconds.
     */
    private static long pauseOf(SteadyWrites writes, Diagnostics.Trial action) throws Exception {
        writes.takeLongestPauseMillis();
        action.run();
        writes.awaitMore(WRITES);
        return writes.takeLongestPauseMillis();
    }
}
