package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.transcript.Transcript;
import io.quorlite.etcd.transcript.TranscriptReplay;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.TestCluster;
import io.quorlite.testkit.TestMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays the traffic of a Kubernetes API server that was recorded against etcd, and checks that the responses match.
 */
@RealTime
@SafetyVerdict
class KubeApiserverTranscriptTest {
    /**
     * The revision in the middle of the transcript at which the store is restored. No later request reads an earlier
     * revision.
     */
    private static final long LOST = 200;

    @TempDir
    Path directory;

    private final List<MemberStore> stores = new ArrayList<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void singleNodeMatchesRecordedEtcdResponses() throws Exception {
        replayAgainst(List.of(serve(DatastoreConfig.inDirectory(directory))));
    }

    @Test
    @Full
    void everyNodeOfThreeMatchesRecordedEtcdResponses() throws Exception {
        // Long timeouts keep a busy machine from changing the leader, because the replay never retries a call.
        TestCluster cluster = TestCluster.start(
                3, settings -> settings.electionTimeout(Duration.ofSeconds(2)).requestTimeout(Duration.ofSeconds(60)));
        opened.push(cluster);
        List<String> endpoints = new ArrayList<>();
        for (TestMember member : cluster.members()) {
            endpoints.add(serve(MemberStore.of(member.store())));
        }
        replayAgainst(endpoints);
    }

    @Test
    void replayContinuesAfterRestoreFromBackup() throws Exception {
        Path backup = directory.resolve("backup");
        DatastoreConfig fresh = DatastoreConfig.inDirectory(directory.resolve("fresh"));
        List<String> first = List.of(serve(DatastoreConfig.inDirectory(directory.resolve("lost"))));
        try (TranscriptReplay replay = new TranscriptReplay(first)) {
            TranscriptReplay.Report report = replay.run(transcript(), LOST, () -> {
                stores.get(0).backup(backup);
                closeAll();
                MemberStore.restore(backup, fresh);
                List<String> endpoints = List.of(serve(fresh));
                return new TranscriptReplay.Restored(endpoints, stores.get(1).revision());
            });

            assertThat(report.differences()).as(report.toString()).isEmpty();
            assertThat(report.calls()).isEqualTo(892);
            assertThat(report.watches()).as("some twice").isGreaterThan(60);
        }
    }

    private static Transcript transcript() throws IOException {
        return Transcript.ofResource("/transcripts/kube-apiserver-1.36.2.jsonl.gz");
    }

    private static void replayAgainst(List<String> endpoints) throws Exception {
        try (TranscriptReplay replay = new TranscriptReplay(endpoints)) {
            TranscriptReplay.Report report = replay.run(transcript());

            assertThat(report.differences()).as(report.toString()).isEmpty();
            assertThat(report.calls()).isEqualTo(892);
            assertThat(report.watches()).isEqualTo(60);
        }
    }

    private String serve(DatastoreConfig config) throws IOException {
        MemberStore store = MemberStore.open(config);
        opened.push(store);
        stores.add(store);
        return serve(store);
    }

    private String serve(MemberStore store) throws IOException {
        RunningServer server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        opened.push(server);
        return "127.0.0.1:" + server.port();
    }
}
