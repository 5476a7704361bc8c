package io.quorlite.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.node.QuorliteNode;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testkit.TestCluster;
import io.quorlite.testkit.TestMember;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses the features that replace, delete or sync open files. The workflow runs this module's tests on Windows and macOS
 * too.
 */
@Full
@RealTime
@Timeout(600)
class PortabilityTest {
    @TempDir
    Path folder;

    private static void insertLargeRow(Datastore store, String database) throws SQLException {
        try (Connection sql = store.databases().dataSource(database).getConnection()) {
            sql.createStatement()
                    .executeUpdate("CREATE TABLE IF NOT EXISTS t(x); INSERT INTO t VALUES (randomblob(2000000))");
            sql.createStatement().executeUpdate("VACUUM");
        }
    }

    private static void awaitRows(Datastore store, long rows) throws Exception {
        Polling.await(rows + " rows", () -> {
            try (Connection sql = store.databases().dataSource("a").getConnection();
                    ResultSet row = sql.createStatement().executeQuery("SELECT count(*) FROM t")) {
                return row.next() && row.getLong(1) == rows;
            } catch (SQLException e) {
                return false;
            }
        });
    }

    @Test
    void clusterSurvivesSnapshotsDropsAndRestores() throws Exception {
        Path backup = folder.resolve("backup");
        try (TestCluster cluster = TestCluster.start(
                3,
                config -> config.logTailEntries(0).logSegmentBytes(1 << 20).requestTimeout(Duration.ofSeconds(30)))) {
            insertLargeRow(cluster.follower().store(), "a");
            TestMember lagging = cluster.follower();
            lagging.kill();
            Datastore leader = cluster.leader().store();
            insertLargeRow(leader, "a");
            insertLargeRow(leader, "b");
            leader.put(Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v"))).join();
            assertThat(leader.databases().drop("b").join()).isTrue();
            Polling.await("a compacted log", () -> {
                MemberStore.of(leader).compactLog().join();
                return !MemberStore.of(leader).counts().replication().isHeld();
            });
            awaitRows(lagging.start(), 2);

            leader.backup(backup);
            leader.databases().export("a", folder.resolve("export"));
            try (FileChannel download = MemberStore.of(leader).openBackup()) {
                assertThat(download.size()).isGreaterThan(4_000_000);
            }
            insertLargeRow(leader, "a");
            leader.restoreCluster(backup, true, bytes -> {});
            cluster.leader().kill();
            cluster.restore();
            for (TestMember member : cluster.members()) {
                awaitRows(member.store(), 2);
            }
        }
        DatastoreConfig config = DatastoreConfig.inDirectory(folder.resolve("restored"));
        Datastore.restore(backup, config);
        try (Datastore restored = Datastore.open(config)) {
            awaitRows(restored, 2);
        }
    }

    @Test
    void singleReplicaRestoresItsContinuousBackup() throws Exception {
        int port = FreePorts.drawConsecutive(4);
        String backups = Files.createDirectory(folder.resolve("backups")).toString();
        QuorliteNode.Builder replica = QuorliteNode.builder(folder.resolve("node"))
                .advertise("shop-0.localhost")
                .replicas(1, "s".repeat(32))
                .set("listen.peer", "127.0.0.1:" + port)
                .set("listen.admin", "127.0.0.1:" + (port + 1))
                .set("backup.continuous.target", backups)
                .set("backup.continuous.interval", "1s");
        try (QuorliteNode node = replica.start()) {
            Polling.await("a first backup", () -> {
                var status = ContinuousStatus.of(node.store().system(), Instant.now());
                return status != null && status.latest() != null;
            });
            insertLargeRow(node.store(), "a");
        }
        FileTrees.delete(folder.resolve("node"));

        assertThatThrownBy(() -> QuorliteNode.builder(folder.resolve("node"))
                        .init()
                        .set("backup.continuous.target", backups)
                        .start())
                .hasMessageContaining("holds a continuous backup");
        try (QuorliteNode node = replica.start()) {
            awaitRows(node.store(), 1);
        }
    }
}
