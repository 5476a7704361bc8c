package io.quorlite.etcd.transcript;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates the replay itself: replaying the recording against a real etcd must find no differences. */
@RealTime
@SafetyVerdict
class TranscriptReplayTest {
    @TempDir
    Path directory;

    @Test
    @Full
    void findsNoDifferenceAgainstEtcdItself() throws Exception {
        Optional<Path> binary = RealEtcd.binDirectory();
        assumeTrue(binary.isPresent(), "etcd is not installed; .ci/install-etcd unpacks it");
        Transcript transcript = Transcript.ofResource("/transcripts/kube-apiserver-1.36.2.jsonl.gz");

        try (RealEtcd etcd = RealEtcd.start(directory);
                TranscriptReplay replay = new TranscriptReplay(List.of("127.0.0.1:" + etcd.port()))) {
            TranscriptReplay.Report report = replay.run(transcript);

            assertThat(report.differences()).as(report.toString()).isEmpty();
            assertThat(report.calls()).isEqualTo(892);
            assertThat(report.watches()).isEqualTo(60);
            assertThat(report.events()).isPositive();
        }
    }

    @Test
    void infersLeaseExpiriesForRevisionsWithoutRequest() throws Exception {
        Transcript transcript = Transcript.ofResource("/transcripts/kube-apiserver-1.36.2.jsonl.gz");

        List<ReplayStep> steps = ReplayPlan.of(transcript);

        assertThat(steps.stream()
                        .filter(step -> step.action() instanceof ReplayStep.Expire)
                        .map(ReplayStep::revision))
                .containsExactly(272L, 276L);
        assertThat(steps.stream().filter(ReplayStep::makesRevision).map(ReplayStep::revision))
                .as("every revision has its maker, in order")
                .isEqualTo(
                        java.util.stream.LongStream.rangeClosed(2, 310).boxed().toList());
    }
}
