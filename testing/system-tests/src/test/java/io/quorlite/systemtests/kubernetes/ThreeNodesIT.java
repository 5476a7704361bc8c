package io.quorlite.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.RunningCommand;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Runs the Kubernetes scenarios on three nodes, over TLS. */
@RealTime
@SafetyVerdict
class ThreeNodesIT extends OnCluster {
    private static final long PERIOD_SECONDS = 20;
    private static final long START_SECONDS = 60;

    private static final long SECONDS = Long.getLong("kubernetes.killing.seconds", 40);

    ThreeNodesIT() {
        super(3);
    }

    @Test
    void noLostWritesMissedEventsOrStaleListsWhenLeadersAreKilled() throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        int kills = 0;
        try (SteadyObjects objects = SteadyObjects.begin("killed", List.of(plane().server(1), plane().server(2)))) {
            AgentNode leader = cluster().leader();
            do { // kill at least one leader, however short the run
                long nextNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PERIOD_SECONDS);
                leader.kill();
                kills++;
                objects.awaitMore(20); // served by the other two nodes
                RunningCommand start = leader.begin("start");
                leader = cluster().leader();
                assertThat(start.await(START_SECONDS).exitCode()).isZero();
                TimeUnit.NANOSECONDS.sleep(Math.min(nextNanos, endNanos) - System.nanoTime());
            } while (System.nanoTime() < endNanos);
            System.out.println(kills + " leaders killed in " + SECONDS + " s: " + objects.judge());
        }
    }

    @Test
    void apiServersRelistAfterLiveRestore() throws Exception {
        new RestoreScenario(cluster(), plane())
                .run(backup -> cluster().node(1).ok("restore", backup.toString(), "--yes"));
    }
}
