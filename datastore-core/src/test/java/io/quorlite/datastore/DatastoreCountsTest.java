package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.DatastoreCounts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics of a single member with a real Raft log. */
@RealTime
class DatastoreCountsTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");

    @TempDir
    Path directory;

    private MemberStore store;
    private DatastoreCounts counts;

    @BeforeEach
    void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        counts = store.counts();
        get(store.checkLinearizable());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void countsKeyOperations() throws Exception {
        get(store.put(Op.Put.of(A, B)));
        assertThat(List.of(counts.puts(), counts.keys(), counts.txns())).containsExactly(1L, 1L, 0L);

        get(store.range(Op.Range.of(KeyRange.single(A)), ReadLevel.LINEARIZABLE));
        get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.SERIALIZABLE));
        assertThat(counts.ranges()).isEqualTo(2);

        Txn both = new Txn(List.of(), List.of(Op.Put.of(B, B), Op.Range.of(KeyRange.all())), List.of());
        get(store.txn(both, ReadLevel.LINEARIZABLE));
        assertThat(List.of(counts.puts(), counts.ranges(), counts.txns())).containsExactly(2L, 3L, 1L);

        Txn reads =
                new Txn(List.of(), List.of(Op.Range.of(KeyRange.all()), Op.Range.of(KeyRange.single(A))), List.of());
        get(store.txn(reads, ReadLevel.LINEARIZABLE));
        assertThat(List.of(counts.ranges(), counts.txns())).containsExactly(5L, 2L);

        get(store.delete(new Op.DeleteRange(KeyRange.all(), false)));
        assertThat(List.of(counts.deletes(), counts.keys())).containsExactly(1L, 0L);
    }

    @Test
    @Full
    void countsLeaseGrantsRenewalsRevocationsAndExpiries() throws Exception {
        long lease = get(store.grantLease(0, 600)).id();
        get(store.put(Op.Put.of(A, B, lease)));
        get(store.put(Op.Put.of(B, B, lease)));
        get(store.keepLeaseAlive(lease));
        get(store.keepLeaseAlive(lease + 1)); // unknown
        assertThat(List.of(counts.leasesGranted(), counts.leasesRenewed(), counts.leasesRevoked()))
                .containsExactly(1L, 1L, 0L);

        get(store.revokeLease(lease));
        assertThat(List.of(counts.leasesRevoked(), counts.deletes(), counts.leasesExpired()))
                .containsExactly(1L, 2L, 0L);

        get(store.grantLease(0, 1));
        Polling.await("the end of the lease", () -> counts.leasesExpired() == 1);
        assertThat(counts.leasesRevoked()).isEqualTo(2);
    }

    @Test
    void recordsSyncsCommitsAndLeaderChanges() throws Exception {
        long syncs = counts.replication().syncs().total();
        long commits = counts.commits().total();

        get(store.put(Op.Put.of(A, B)));

        assertThat(counts.replication().syncs().total()).isGreaterThan(syncs);
        assertThat(counts.replication().syncs().sumNanos()).isPositive();
        assertThat(counts.commits().total()).isGreaterThan(commits);
        assertThat(counts.replication().entries()).isPositive();
        assertThat(counts.leaderChanges()).isEqualTo(1);
        // The store proposes system records at startup.
        Polling.await("an end of what is pending", () -> counts.proposalsPending() == 0);
        assertThat(counts.proposalsFailed()).isZero();
    }

    @Test
    void countsWritesThatFindNoLeader() throws Exception {
        DatastoreConfig config = DatastoreConfig.builder(directory.resolve("alone"))
                .name("n0")
                .peer("n0", new PeerAddress("127.0.0.1", FreePorts.drawOne()))
                .peer("n1", new PeerAddress("127.0.0.1", FreePorts.drawOne()))
                .requestTimeout(Duration.ofMillis(200))
                .build();
        try (MemberStore alone = MemberStore.open(config)) {
            assertThat(alone.put(Op.Put.of(A, B))).failsWithin(Duration.ofSeconds(30));

            assertThat(alone.counts().proposalsFailed()).isEqualTo(1);
            assertThat(alone.counts().leaderChanges()).isZero();
            Polling.await(
                    "the other one was called",
                    () -> alone.counts().replication().peers().stream().anyMatch(peer -> peer.failures() > 0));
        }
    }
}
