package io.quorlite.datastore.releases;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemRecord;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a data directory of release 0.1 opens with all its data. {@code golden/v1/README.md} describes the
 * fixture.
 */
@Timeout(60)
class DirectoryOfFormat1Test {
    private static final long CLUSTER_ID = 0x50db4613373ca706L;
    private static final long MEMBER_ID = 0x396de23eecc5b72fL;
    private static final long LEASE_SECONDS = 36_000_000;

    /** The hash that release 0.1 reported when it wrote the fixture. */
    private static final HashResult HASH = new HashResult(1_183_500_681, 11, 6, 11);

    private static final KeyValue A = version("a", "4", 2, 8, 4, 0);
    private static final KeyValue D = version("d", "1", 9, 9, 1, 0);
    private static final KeyValue LEASED_1 = version("leased/1", "x", 6, 6, 1, 7);
    private static final KeyValue LEASED_2 = version("leased/2", "y", 11, 11, 1, 8);

    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        Fixtures.unzip("v1/directory.zip", directory);
    }

    @Test
    void keepsMemberIdentity() throws Exception {
        try (MemberStore store = open()) {
            assertThat(store.status().clusterId()).isEqualTo(CLUSTER_ID);
            assertThat(store.status().replication().memberId()).isEqualTo(MEMBER_ID);
            assertThat(store.members()).extracting(Member::id).containsExactly(MEMBER_ID);
            assertThat(store.members()).extracting(Member::name).containsExactly("n1");
        }
    }

    @Test
    void keepsAllAcknowledgedData() throws Exception {
        try (MemberStore store = open()) {
            assertThat(read(store, 0)).containsExactly(A, D, LEASED_1, LEASED_2);
            assertThat(read(store, 10)).containsExactly(A, D, LEASED_1);
            assertThat(read(store, 9)).containsExactly(A, version("c", "1", 9, 9, 1, 0), D, LEASED_1);
            assertThat(read(store, 7)).containsExactly(version("a", "3", 2, 7, 3, 0), LEASED_1);
            assertThat(read(store, 6)).containsExactly(version("a", "2", 2, 4, 2, 0), LEASED_1);
            assertThat(FailureKinds.kindOf(store.range(at(5), ReadLevel.LINEARIZABLE)))
                    .isEqualTo(Kind.COMPACTED);
            assertThat(get(store.hash(0))).isEqualTo(HASH);

            assertThat(get(store.leases())).containsExactly(7L, 8L);
            assertThat(get(store.leaseTimeToLive(7, true)).keys()).containsExactly(Bytes.utf8("leased/1"));
            assertThat(get(store.leaseTimeToLive(8, true)).keys()).containsExactly(Bytes.utf8("leased/2"));
            assertThat(get(store.keepLeaseAlive(8))).isEqualTo(LEASE_SECONDS);
            assertThat(store.system().list("record")).containsExactly(new SystemRecord("record", Bytes.utf8("2"), 2));
        }
    }

    @Test
    void acceptsWritesAndReopens() throws Exception {
        try (MemberStore store = open()) {
            assertThat(put(store, "a", "5")).isEqualTo(12);
            get(store.compactLog());
            get(store.revokeLease(7));
        }
        try (MemberStore again = open()) {
            assertThat(read(again, 0)).containsExactly(version("a", "5", 2, 12, 5, 0), D, LEASED_2);
            assertThat(read(again, 11)).containsExactly(A, D, LEASED_1, LEASED_2);
            assertThat(again.status().clusterId()).isEqualTo(CLUSTER_ID);
            assertThat(put(again, "a", "6")).isEqualTo(14);
        }
    }

    @Test
    void hasTheFeaturesOfTheFloorBeforeItIsFinalized() throws Exception {
        try (MemberStore store = open()) {
            assertThat(store.version().current()).isEqualTo(Release.FLOOR);
            get(store.databases().create("app"));
            Polling.await(
                    "format 2",
                    () -> Files.readString(directory.resolve("VERSION")).contains("quorlite 2"));
            get(store.finalizeUpgrade());
        }
        try (MemberStore again = open()) {
            assertThat(again.version().current()).isEqualTo(Release.THIS);
            assertThat(read(again, 0)).containsExactly(A, D, LEASED_1, LEASED_2);
        }
    }

    @Test
    void restoresBackupOfClusterAtVersion01(@TempDir Path temp) throws Exception {
        Fixtures.unzip("v2/backups.zip", temp);
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("restored"));

        MemberStore.restore(temp.resolve("format1.db"), config);

        try (MemberStore store = MemberStore.open(config)) {
            assertThat(read(store, 0)).containsExactly(A, D, LEASED_1, LEASED_2);
            assertThat(get(store.leases())).containsExactly(7L, 8L);
        }
    }

    private MemberStore open() throws IOException {
        return MemberStore.open(DatastoreConfig.builder(directory)
                .name("n1")
                .clusterToken("golden")
                .build());
    }

    private static List<KeyValue> read(MemberStore store, long revision) throws Exception {
        return get(store.range(at(revision), ReadLevel.LINEARIZABLE)).kvs();
    }

    private static Op.Range at(long revision) {
        return Op.Range.of(KeyRange.all(), revision, 0);
    }

    private static KeyValue version(String key, String value, long created, long modified, long version, long lease) {
        return new KeyValue(Bytes.utf8(key), Bytes.utf8(value), created, modified, version, lease);
    }
}
