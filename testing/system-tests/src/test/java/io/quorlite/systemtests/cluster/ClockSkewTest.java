package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveRequest;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.faults.cluster.WallClock;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.OpenWatch;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Hosts whose wall clocks are ten minutes off. */
@Full
@RealTime
@SafetyVerdict
class ClockSkewTest {
    private static final Duration TEN_MINUTES = Duration.ofMinutes(10);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final long LONG = 1;
    private static final long SHORT = 2;
    private static final long LONG_SECONDS = 120;
    private static final long SHORT_SECONDS = 4;

    private final List<WallClock> clocks = new ArrayList<>();

    @Test
    void clockSkewRejectsJoinButDoesNotAffectMembers() throws Exception {
        assumeTrue(Commands.has("cc"), "no C compiler to make a wall clock with: install Debian's package gcc");
        try (AgentCluster cluster = AgentCluster.create()) {
            Path library = WallClock.compile(cluster.folder());
            for (AgentNode node : cluster.nodes(1, 2, 3)) {
                WallClock clock = new WallClock(library, cluster.folder().resolve(node.name() + ".clock"));
                clock.environment().forEach(node::environment);
                // Avoid spurious elections on a busy machine.
                node.environment("NODE_AGENT_ELECTION_TIMEOUT", "3s");
                clocks.add(clock);
            }
            cluster.node(1).init();
            cluster.node(2).joinBy(cluster.node(1));
            checkSkewedJoinIsRejected(cluster);

            try (SteadyWrites writes = SteadyWrites.beginInBackground(cluster.nodes(1, 2, 3))) {
                writes.awaitMore(20);
                grant(cluster.node(1), LONG, LONG_SECONDS);
                checkClockJumps(cluster, writes);
                checkReconnectWithSkew(cluster, writes);
                assertThat(writes.failed()).isEmpty();
            }
        }
    }

    /**
     * Checks that a join with a skewed clock is rejected, and that its token still works after the clock is corrected.
     */
    private void checkSkewedJoinIsRejected(AgentCluster cluster) throws Exception {
        AgentNode newcomer = cluster.node(3);
        String token = cluster.node(1).token();
        clocks.get(2).set(TEN_MINUTES, 1);
        assertThat(newcomer.exits(AgentNode.PREFLIGHT, newcomer.joining(token)).err())
                .containsPattern("This host's clock is (9|10) min ahead of the cluster's\\. The limit is 5 s")
                .contains("chrony");
        clocks.get(2).set(TEN_MINUTES.negated(), 1);
        assertThat(newcomer.exits(AgentNode.PREFLIGHT, newcomer.joining(token)).err())
                .containsPattern("This host's clock is (9|10) min behind the cluster's\\. The limit is 5 s");
        assertThat(cluster.node(1).members()).containsExactly("n1", "n2");

        clocks.get(2).set(Duration.ZERO, 1);
        newcomer.ok(newcomer.joining(token));
    }

    /** Moves the leader's clock forward and a follower's back, then the reverse, and checks writes and leases. */
    private void checkClockJumps(AgentCluster cluster, SteadyWrites writes) throws Exception {
        int leader = Integer.parseInt(cluster.leader().name().substring(1)) - 1;
        int other = (leader + 1) % 3;
        for (Duration jump : List.of(TEN_MINUTES, TEN_MINUTES.negated())) {
            clocks.get(leader).set(jump, 1);
            clocks.get(other).set(jump.negated(), 1);
            writes.awaitMore(50);
            assertThat(remaining(cluster.node(1), LONG))
                    .as("of a lease that is not over")
                    .isBetween(1L, LONG_SECONDS);

            long granted = System.nanoTime();
            grant(cluster.node(1), SHORT, SHORT_SECONDS);
            Waiting.until("the end of a lease", LIMIT, () -> remaining(cluster.node(1), SHORT) < 0);
            assertThat(System.nanoTime() - granted)
                    .as("how long a lease of " + SHORT_SECONDS + " s was there, in ns")
                    .isGreaterThanOrEqualTo(TimeUnit.SECONDS.toNanos(SHORT_SECONDS));
            clocks.get(other).set(Duration.ZERO, 1);
            clocks.get(leader).set(Duration.ZERO, 1);
        }
    }

    /** Renews certificates and restarts two nodes whose clocks are twenty minutes apart. They must reconnect. */
    private void checkReconnectWithSkew(AgentCluster cluster, SteadyWrites writes) throws Exception {
        clocks.get(0).set(TEN_MINUTES, 1);
        clocks.get(1).set(TEN_MINUTES.negated(), 1);
        for (AgentNode node : cluster.nodes(1, 2)) {
            node.ok("certs", "renew");
            node.ok("stop");
            node.ok("start");
            node.ok("status", "--wait", "ready", "--timeout", "60s");
        }
        writes.awaitMore(50);
        try (OpenWatch client = new OpenWatch(cluster.node(1))) { // an ordinary client with a correct clock
            client.awaitAll(Map.copyOf(writes.acknowledged()));
        }
        Map<String, Long> written = Map.copyOf(writes.acknowledged());
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            node.forgetChannel();
            node.awaitHas(written);
        }
    }

    private static void grant(AgentNode node, long id, long seconds) throws Exception {
        leases(node)
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
    }

    /** Returns the lease's remaining TTL in seconds, or -1 if it does not exist. */
    private static long remaining(AgentNode node, long id) throws Exception {
        return leases(node)
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                .getTTL();
    }

    private static LeaseGrpc.LeaseBlockingStub leases(AgentNode node) throws Exception {
        return LeaseGrpc.newBlockingStub(node.channel()).withDeadlineAfter(20, TimeUnit.SECONDS);
    }
}
