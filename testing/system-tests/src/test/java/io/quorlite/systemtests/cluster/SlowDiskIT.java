package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Diagnostics;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Delays the fsyncs of real nodes with strace. */
@RealTime
@SafetyVerdict
class SlowDiskIT {
    private static final int DELAY_MICROS = 600_000;
    private static final int WRITES = 10; // each write needs at least one slow fsync

    @Test
    void electsNewLeaderAndResumesWrites() throws Exception {
        assumeTrue(straceWorks(), "strace cannot trace here");
        try (AgentCluster cluster = AgentCluster.of(3)) {
            List<AgentNode> all = cluster.nodes(1, 2, 3);
            List<Process> traces = new ArrayList<>();
            Diagnostics.saveOnFailure(cluster, () -> {
                try (SteadyWrites writes = SteadyWrites.begin("slow", all)) {
                    writes.awaitMore(WRITES);
                    AgentNode leader = cluster.leader();
                    for (AgentNode node : all) {
                        traces.add(slowSyncs(node, DELAY_MICROS));
                    }
                    writes.awaitMore(WRITES);
                    writes.takeLongestPauseMillis();
                    leader.kill();
                    writes.awaitMore(WRITES);
                    System.out.println("leader killed on slow disks: pause of writes " + writes.takeLongestPauseMillis()
                            + " ms, retried " + writes.retried());
                    writes.giveUp();
                } finally {
                    for (Process trace : traces) {
                        trace.destroy();
                        assertThat(trace.waitFor(10, TimeUnit.SECONDS)).isTrue();
                    }
                }
            });
        }
    }

    static Process slowSyncs(AgentNode node, long micros) throws IOException {
        return new ProcessBuilder(
                        "strace",
                        "-f",
                        "-p",
                        Long.toString(node.process().orElseThrow().pid()),
                        "-e",
                        "trace=fsync,fdatasync",
                        "-e",
                        "inject=fsync,fdatasync:delay_enter=" + micros)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    static boolean straceWorks() throws InterruptedException {
        try {
            return new ProcessBuilder("strace", "-f", "-e", "trace=fsync", "-e", "inject=fsync:delay_enter=1", "true")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false; // not installed
        }
    }
}
