package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.etcd.transcript.Transcript;
import io.quorlite.etcd.transcript.TranscriptReplay;
import io.quorlite.faults.ProcessCluster;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.fixture.ResourceLimits;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays recorded kube-apiserver traffic against real node processes. */
@Full
@RealTime
@SafetyVerdict
class TranscriptTest {
    /** A long election timeout. The replay does not retry, so a busy machine must not cause a leader change. */
    private static final List<String> LONG_ELECTION_TIMEOUT = List.of("--election-timeout", "2s");

    @TempDir
    Path folder;

    /** The memory limit of the simulated small host, in MiB. */
    private static final int SMALL_MEGABYTES = 160;

    private static final int SMALL_CPU_PERCENT = 50;

    @ParameterizedTest
    @Hunt // in the gate: the small host below, and KubeApiserverTranscriptTest on three members
    @ValueSource(ints = {1, 3})
    void responsesMatchRecordedEtcd(int size) throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(Launcher.path(), folder, size, LONG_ELECTION_TIMEOUT)) {
            replay(cluster);
        }
    }

    @Test
    void responsesMatchRecordedEtcdOnSmallHost() throws Exception {
        try (ResourceLimits share = new ResourceLimits(SMALL_MEGABYTES, SMALL_CPU_PERCENT);
                ProcessCluster cluster =
                        new ProcessCluster(share.wrap(Launcher.path(), folder), folder, 1, LONG_ELECTION_TIMEOUT)) {
            cluster.node(0).setEnvironment("NODE_AGENT_HEAP", "64m");
            // The build's options may include huge pages, which would not fit into this memory limit.
            cluster.node(0).setEnvironment("NODE_AGENT_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
            replay(cluster);
        }
    }

    private static void replay(ProcessCluster cluster) throws Exception {
        int size = cluster.size();
        cluster.startAll();
        List<String> endpoints = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            int member = i;
            Waiting.until(
                    "node " + i + " to know the leader",
                    Duration.ofSeconds(30),
                    () -> cluster.status(member).getLeader() != 0);
            endpoints.add(cluster.channel(i).authority());
        }
        try (TranscriptReplay replay = new TranscriptReplay(endpoints)) {
            TranscriptReplay.Report report =
                    replay.run(Transcript.ofResource("/transcripts/kube-apiserver-1.36.2.jsonl.gz"));

            assertThat(report.differences()).as(report.toString()).isEmpty();
            assertThat(report.calls()).isEqualTo(892);
            assertThat(report.watches()).isEqualTo(60);
        }
    }
}
