package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Holds all fsyncs of the leader of three real nodes. */
@RealTime
class HungDiskIT {
    private static final long HANG_MICROS = TimeUnit.MINUTES.toMicros(5);

    @Test
    void leaderTransfersLeadershipReportsItsDiskAndRecovers() throws Exception {
        assumeTrue(SlowDiskIT.straceWorks(), "strace cannot trace here");
        try (AgentCluster cluster = AgentCluster.of(3)) {
            AgentNode stalled = cluster.leader();
            List<AgentNode> others =
                    cluster.nodes().stream().filter(node -> node != stalled).toList();
            Diagnostics.saveOnFailure(cluster, () -> {
                try (SteadyWrites writes = SteadyWrites.begin("hung", others)) {
                    writes.awaitMore(100);
                    writes.takeLongestPauseMillis();
                    Process trace = SlowDiskIT.slowSyncs(stalled, HANG_MICROS);
                    try {
                        writes.awaitMore(2_500); // more than the leader's queue of log writes holds
                        assertThat(writes.takeLongestPauseMillis()).isLessThan(10_000);
                        assertThat(others.get(0).leader()).isNotEqualTo(stalled.name());
                        for (AgentNode asked : List.of(stalled, others.get(0))) {
                            CommandResult status = asked.run("status");
                            assertThat(status.exitCode()).as(status.all()).isNotZero();
                            assertThat(status.out()).contains(stalled.name() + ": its disk is stalled");
                        }
                    } finally {
                        trace.destroy();
                        assertThat(trace.waitFor(10, TimeUnit.SECONDS)).isTrue();
                    }
                    stalled.ok("status", "--wait", "ha", "--timeout", "60s");
                    stalled.awaitHas(Map.copyOf(writes.acknowledged()));
                    assertThat(writes.failed()).isEmpty();
                }
            });
        }
    }

    /** Closing syncs the database, so the shutdown hangs. The tracer holds the exit, but only until it detaches. */
    @Test
    void sigtermEndsNodeWhoseShutdownHangs() throws Exception {
        assumeTrue(SlowDiskIT.straceWorks(), "strace cannot trace here");
        try (AgentCluster cluster = AgentCluster.of(1)) {
            AgentNode node = cluster.leader();
            ProcessHandle process =
                    ProcessHandle.of(node.process().orElseThrow().pid()).orElseThrow();
            Process trace = SlowDiskIT.slowSyncs(node, HANG_MICROS);
            try {
                Polling.await("the stall", () -> node.run("status").out().contains("its disk is stalled"));
                process.destroy();

                Polling.await(
                        "the exit",
                        () -> !process.isAlive()
                                || Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                                        .isEmpty());
            } finally {
                trace.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
            }
            assertThat(process.onExit()).succeedsWithin(Duration.ofSeconds(30));
        }
    }
}
