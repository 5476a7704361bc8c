package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

/** Restores what a real etcd left behind: a zipped snapshot as k3s writes it, and the bare database. */
@Full
@RealTime
class LeftoverSnapshotsTest {
    private static final int CORRUPTION = 11;
    private static final String BARE = "--bare-etcd-db";

    @Test
    void everyCommandReadsArchivesAndTheBareDatabase() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        try (AgentCluster cluster = AgentCluster.create()) {
            Path files = Files.createDirectory(cluster.folder().resolve("files"));
            Path snapshot = cluster.folder().resolve("snapshot");
            Path etcdFolder = Files.createDirectory(cluster.folder().resolve("etcd"));
            try (RealEtcd etcd = RealEtcd.start(etcdFolder)) {
                String endpoint = "--endpoints=http://127.0.0.1:" + etcd.port();
                for (int i = 0; i < 8; i++) {
                    RealEtcd.run("etcdctl", endpoint, "put", "key" + i, "v".repeat(3_000));
                }
                // A snapshot also makes etcd commit its pending writes to the database.
                RealEtcd.run("etcdctl", endpoint, "snapshot", "save", snapshot.toString());
            }
            Path bare = Files.copy(etcdFolder.resolve("data/member/snap/db"), files.resolve("db"));
            byte[] original = Files.readAllBytes(bare);
            Path zipped = files.resolve("etcd-snapshot-server-1700000000.zip");
            try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zipped))) {
                out.putNextEntry(new ZipEntry("etcd-snapshot-server-1700000000"));
                Files.copy(snapshot, out);
            }
            Path gzippedBare = files.resolve("db.gz");
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(gzippedBare))) {
                out.write(original);
            }
            AgentNode node = cluster.node(1);

            assertThat(node.ok("backup", "verify", zipped.toString()).out()).contains("revision 9, in etcd's format");
            assertThat(node.exits(CORRUPTION, "backup", "verify", gzippedBare.toString())
                            .err())
                    .contains(gzippedBare + " cannot be used", BARE);
            assertThat(node.ok("backup", "verify", gzippedBare.toString(), BARE).out())
                    .contains("revision 9, in etcd's format");
            assertThat(node.ok("sql", "--kv", "--backup", bare.toString(), BARE, "-c", "SELECT max(key) FROM kv")
                            .out())
                    .contains("key7");

            assertThat(node.ok("restore", bare.toString(), BARE, "--name", node.name(), "--advertise", node.address())
                            .out())
                    .contains("is a bare etcd database");
            Map<String, Long> stored = node.stored();
            assertThat(stored).hasSize(8);
            for (Path file : new Path[] {zipped, gzippedBare}) {
                EtcdClients.put(node.channel(), "unwanted", "1");
                node.ok("restore", file.toString(), BARE, "--other-cluster", "--yes");
                assertThat(node.stored()).isEqualTo(stored);
            }
            assertThat(bare).hasBinaryContent(original);

            Arrays.fill(original, 2 * 4096, original.length / 2, (byte) 0);
            Files.write(bare, original);
            assertThat(node.exits(CORRUPTION, "restore", bare.toString(), BARE, "--other-cluster", "--yes")
                            .err())
                    .contains(bare + " cannot be used: bbolt page");
            assertThat(files.toFile().list()).hasSize(3);
        }
    }
}
