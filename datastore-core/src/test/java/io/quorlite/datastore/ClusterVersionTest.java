package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.members.Release;
import io.quorlite.members.VersionSkewException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cluster version of new and of upgraded clusters. */
@RealTime
@SafetyVerdict
class ClusterVersionTest {
    private static final String RECORD = "version/cluster";

    @TempDir
    Path temp;

    @Test
    void newAndRestoredStoresStartAtCurrentVersion() throws Exception {
        Path backup = temp.resolve("backup");
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("n1"));
        try (MemberStore store = MemberStore.open(config)) {
            assertThat(store.version().isAtLeast(0, Release.THIS.minor())).isTrue();
            put(store, "key", "value");
            await("the record", () -> store.system().get(RECORD).isPresent());
            store.backup(backup);
        }
        try (MemberStore store = MemberStore.open(config)) {
            assertThat(store.version().isAtLeast(0, Release.THIS.minor())).isTrue();
            get(store.finalizeUpgrade());
        }
        DatastoreConfig restored = DatastoreConfig.inDirectory(temp.resolve("n2"));
        MemberStore.restore(backup, restored);
        try (MemberStore store = MemberStore.open(restored)) {
            assertThat(store.version().isAtLeast(0, Release.THIS.minor())).isTrue();
        }
    }

    /** A store that release 0.1 wrote has no version record. */
    @Test
    void storeWithoutVersionRecordRisesToTheFloorAndThenAwaitsFinalization() throws Exception {
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("n1"));
        try (MemberStore store = MemberStore.open(config)) {
            await("its beginning", () -> Files.notExists(temp.resolve("n1/founding")));
            get(store.system().commit(new SystemTxn(List.of(), List.of(new SystemTxn.Change(RECORD, null)))));
        }
        try (MemberStore store = MemberStore.open(config)) {
            get(store.databases().create("app"));
            await("the version record", () -> store.system().get(RECORD).isPresent());
            assertThat(store.version().current()).isEqualTo(Release.FLOOR);

            get(store.finalizeUpgrade());

            assertThat(store.version().current()).isEqualTo(Release.THIS);
        }
    }

    @Test
    void refusesToOpenStoreOfLaterVersion() throws Exception {
        Release next = new Release(Release.THIS.major(), Release.THIS.minor() + 1);
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("n1"));
        try (MemberStore store = MemberStore.open(config)) {
            var unused = store.system().commit(SystemTxn.put(RECORD, Bytes.utf8(next.toString())));
            assertThatThrownBy(() -> get(store.terminated())).hasCauseInstanceOf(VersionSkewException.class);
        }

        assertThatThrownBy(() -> MemberStore.open(config))
                .isInstanceOf(VersionSkewException.class)
                .hasMessageContaining("install version " + next);
    }

    @Test
    @Full
    void quorumOfInitialMembersServesSqlWithTheCurrentFormOfDatesAtOnce() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {})) {
            MemberStore first = cluster.start(0);
            cluster.start(1);
            // The leader waits a second for the third member before it stores the version.
            try (Connection connection = first.databases().dataSource("app").getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE t(at TIMESTAMP)");
                ResultSet form = statement.executeQuery("PRAGMA quorlite_date_class");
                assertThat(form.next()).isTrue();
                assertThat(form.getString(1)).isEqualTo("utc");
            }

            MemberStore late = cluster.start(2);
            await("the late founder's version", () -> late.version().isAtLeast(0, Release.THIS.minor()));
            late.databases().dataSource("app").getConnection().close();
        }
    }

    @Test
    @Full
    void newClusterReachesCurrentVersionAutomatically() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(temp, settings -> {}).startAll()) {
            for (MemberStore store : cluster.members()) {
                assertThat(get(store.version().reaches(0, Release.THIS.minor())))
                        .isTrue();
            }
            assertThat(cluster.member(0).system().list("version/"))
                    .extracting(SystemRecord::name)
                    .hasSize(4)
                    .contains(RECORD);
        }
    }
}
