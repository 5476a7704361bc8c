package io.quorlite.datastore;

import static io.quorlite.testing.Directories.copyRunning;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a single member with a real Raft log. */
@RealTime
@SafetyVerdict
@JdkSensitive
class DatastoreTest {
    @TempDir
    Path temp;

    @Test
    void documentationExampleRuns() throws Exception {
        Path dir = temp.resolve("example");

        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(dir))) {
            store.put(Op.Put.of(Bytes.utf8("greeting"), Bytes.utf8("hello"))).join();
        }

        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(dir))) {
            RangeResult read = store.range(Op.Range.of(KeyRange.single(Bytes.utf8("greeting"))), ReadLevel.LINEARIZABLE)
                    .join();
            assertThat(read.kvs()).extracting(KeyValue::value).containsExactly(Bytes.utf8("hello"));
        }
    }

    @Test
    void defaultProgressIntervalIsBelowHalfOfKubernetesCompactionAge() {
        Duration compacted = Duration.ofMinutes(5);

        Duration silence = DatastoreConfig.inDirectory(temp)
                .watchProgressInterval()
                .multipliedBy(2); // one tick may pass without a notification

        assertThat(silence).isLessThan(compacted);
    }

    @Test
    void restartKeepsKeysLeasesAndRevisions() throws Exception {
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("d"));
        HashResult hash;
        try (MemberStore store = MemberStore.open(config)) {
            LoopbackCluster.get(store.grantLease(7, 600));
            LoopbackCluster.get(store.put(Op.Put.of(Bytes.utf8("leased"), Bytes.utf8("1"), 7)));
            for (int i = 0; i < 100; i++) {
                LoopbackCluster.put(store, "key-" + i % 10, "value-" + i);
            }
            LoopbackCluster.get(store.compact(50, true));
            hash = LoopbackCluster.get(store.hash(0));
        }

        try (MemberStore store = MemberStore.open(config)) {
            assertThat(LoopbackCluster.put(store, "next", "1")).isEqualTo(103);
            assertThat(LoopbackCluster.get(store.hash(102)).hash()).isEqualTo(hash.hash());
            assertThat(LoopbackCluster.get(store.leaseTimeToLive(7, true)).keys())
                    .containsExactly(Bytes.utf8("leased"));
            assertThat(store.status().compactRevision()).isEqualTo(50);
        }
    }

    @Test
    void replaysLogAfterCrash() throws Exception {
        Path dir = temp.resolve("d");
        Path crashed = temp.resolve("crashed");
        HashResult hash;
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(dir))) {
            for (int i = 0; i < 100; i++) {
                LoopbackCluster.put(store, "key-" + i % 10, "value-" + i);
            }
            hash = LoopbackCluster.get(store.hash(0));
            copyRunning(dir, crashed);
        }
        // Simulate a power loss: only the synced part of the database remains.
        Files.delete(crashed.resolve("db/quorlite.db-wal"));
        Files.deleteIfExists(crashed.resolve("db/quorlite.db-shm"));

        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(crashed))) {
            LoopbackCluster.get(store.checkLinearizable());

            assertThat(LoopbackCluster.get(store.hash(0))).isEqualTo(hash);
            assertThat(LoopbackCluster.put(store, "next", "1")).isEqualTo(102);
        }
    }

    @Test
    void restartsFromDatabaseAfterLogCompaction() throws Exception {
        DatastoreConfig config = DatastoreConfig.builder(temp.resolve("d"))
                .snapshotEntries(50)
                .logTailEntries(10)
                .build();
        HashResult hash;
        try (MemberStore store = MemberStore.open(config)) {
            for (int i = 0; i < 300; i++) {
                LoopbackCluster.put(store, "key", "value-" + i);
            }
            LoopbackCluster.get(store.compactLog());
            hash = LoopbackCluster.get(store.hash(0));
        }

        try (MemberStore store = MemberStore.open(config)) {
            LoopbackCluster.get(store.checkLinearizable());
            assertThat(LoopbackCluster.get(store.hash(0))).isEqualTo(hash);
        }
    }

    @Test
    void concurrentWritesGetConsecutiveRevisionsInOrder() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("d")))) {
            List<CompletableFuture<OpResult.Put>> answers = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                answers.add(store.put(Op.Put.of(Bytes.utf8("key-" + i), Bytes.utf8("value"))));
            }

            for (int i = 0; i < 1_000; i++) {
                assertThat(LoopbackCluster.get(answers.get(i)).revision()).isEqualTo(i + 2);
            }
        }
    }

    @Test
    void rejectsSecondOpenAndDifferentClusterToken() throws Exception {
        Path dir = temp.resolve("d");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(dir))) {
            LoopbackCluster.put(store, "a", "1");
            assertThatThrownBy(() -> MemberStore.open(DatastoreConfig.inDirectory(dir)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("in use by process");
        }

        assertThatThrownBy(() -> MemberStore.open(
                        DatastoreConfig.builder(dir).clusterToken("other").build()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("another cluster token");
    }

    @Test
    void failedOpenOfInvalidDatabaseReleasesDirectory() throws Exception {
        Path dir = temp.resolve("d");
        DatastoreConfig config = DatastoreConfig.inDirectory(dir);
        try (MemberStore store = MemberStore.open(config)) {
            LoopbackCluster.put(store, "a", "1");
        }
        Path database = dir.resolve("db/quorlite.db");
        byte[] sound = Files.readAllBytes(database);
        Files.write(database, new byte[sound.length]);

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> MemberStore.open(config))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot open the database");
        }

        Files.write(database, sound);
        try (MemberStore store = MemberStore.open(config)) {
            assertThat(LoopbackCluster.put(store, "b", "2")).isEqualTo(3);
        }
    }

    @Test
    void portInUseFailsWithBindExceptionAndAnotherPortWorks() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            DatastoreConfig.Builder config = DatastoreConfig.builder(temp.resolve("d"))
                    .name("n1")
                    .peer("n1", new PeerAddress("127.0.0.1", taken.getLocalPort()))
                    .peer("n2", new PeerAddress("127.0.0.1", 1));

            assertThatThrownBy(() -> MemberStore.open(config.build()))
                    .isInstanceOf(BindException.class)
                    .hasMessageContaining(String.valueOf(taken.getLocalPort()));

            config.peerListen(new PeerAddress("127.0.0.1", FreePorts.drawOne()));
            try (MemberStore store = MemberStore.open(config.build())) {
                assertThat(store.revision()).isEqualTo(1);
            }
        }
    }
}
