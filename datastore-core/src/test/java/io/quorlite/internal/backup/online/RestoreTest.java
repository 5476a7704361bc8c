package io.quorlite.internal.backup.online;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.RecordingSink;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests restoring a lost cluster's backup into a new cluster. */
@Timeout(120)
@RealTime
@SafetyVerdict
class RestoreTest {
    @TempDir
    Path temp;

    private Path file;
    private GrowingCluster cluster;

    @BeforeEach
    void make() {
        file = temp.resolve("backup.db");
        cluster = new GrowingCluster(temp, config -> {});
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void newClusterHasKeysAndLeasesAsOfBackup() throws Exception {
        MemberStore old = cluster.start("old");
        put(old, "a", "1");
        put(old, "a", "2");
        put(old, "gone", "1");
        get(old.delete(new Op.DeleteRange(KeyRange.single(Bytes.utf8("gone")), false)));
        get(old.grantLease(7, 1_000));
        get(old.put(new Op.Put(Bytes.utf8("leased"), Bytes.utf8("1"), 7, false, false, false)));
        List<KeyValue> keys = keys(old);
        long revision = old.backup(file).revision();
        put(old, "later", "1");
        put(old, "a", "3");
        cluster.stop("old");

        MemberStore restored = restore("new");

        assertThat(keys(restored)).isEqualTo(keys);
        long first = restored.revision();
        assertThat(first).isGreaterThanOrEqualTo(revision + BackupFiles.REVISIONS_SKIPPED);
        assertThat(put(restored, "after", "1")).isEqualTo(first + 1);
        assertThat(get(restored.leaseTimeToLive(7, true)).keys()).containsExactly(Bytes.utf8("leased"));
        get(restored.revokeLease(7));
        assertThat(keys(restored)).extracting(kv -> kv.key().toString()).hasSize(2);
        BackupFiles.verify(file); // the backup is still usable
    }

    @Test
    void watchFromRevisionBeforeRestoreGetsCompactedMessage() throws Exception {
        MemberStore old = cluster.start("old");
        put(old, "a", "1");
        old.backup(file);
        long seen = 0;
        for (int i = 0; i < 10; i++) {
            seen = put(old, "a", "later " + i);
        }
        cluster.stop("old");

        MemberStore restored = restore("new");

        RecordingSink sink = new RecordingSink();
        try (WatchStream watches = restored.watch(sink)) {
            watches.create(WatchRequest.of(KeyRange.all(), seen + 1));
            List<WatchMessage> messages =
                    sink.await(all -> all.stream().anyMatch(WatchMessage.Compacted.class::isInstance));
            assertThat(messages)
                    .filteredOn(WatchMessage.Compacted.class::isInstance)
                    .extracting(message -> ((WatchMessage.Compacted) message).compactRevision())
                    .containsExactly(restored.revision());
        }
        assertThat(FailureKinds.kindOf(restored.range(Op.Range.of(KeyRange.all(), seen, 0), ReadLevel.LINEARIZABLE)))
                .isEqualTo(Kind.COMPACTED);
    }

    @Test
    @Full
    void joiningMembersReceiveRestoredData() throws Exception {
        MemberStore old = cluster.start("old");
        put(old, "a", "1");
        old.backup(file);
        cluster.stop("old");

        restore("n1");
        cluster.addVoter("n2", 2);
        cluster.addVoter("n3", 3);

        cluster.awaitEqual();
        assertThat(keys(cluster.member("n3"))).extracting(KeyValue::value).containsExactly(Bytes.utf8("1"));
        cluster.stop("n1");
        cluster.start("n1");
        put(cluster.leader(), "b", "1");
        cluster.awaitEqual();
    }

    @Test
    void rejectsCorruptBackupAndOccupiedDirectory() throws Exception {
        MemberStore old = cluster.start("old");
        old.backup(file);
        cluster.stop("old");
        DatastoreConfig occupied = cluster.config("old").build();
        DatastoreConfig empty = cluster.config("new").build();

        assertThatThrownBy(() -> MemberStore.restore(file, occupied))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("already contains data");
        Files.write(file, new byte[] {1}, StandardOpenOption.APPEND);
        assertThatThrownBy(() -> MemberStore.restore(file, empty)).isInstanceOf(DamagedBackupException.class);

        assertThatThrownBy(() -> MemberStore.open(empty))
                .as("half a restoration is no empty store")
                .hasMessageContaining("no identity");
        cluster.start("old");
    }

    /**
     * A revision that a client saw in the first restored cluster must not look like a future revision of the second.
     */
    @Test
    void secondRestoreStartsAboveRevisionsOfFirst() throws Exception {
        MemberStore old = cluster.start("old");
        put(old, "a", "1");
        long revision = old.backup(file).revision();
        cluster.stop("old");
        MemberStore first = restore("first");
        long seen = put(first, "a", "2");
        Path directory = cluster.config("first").build().directory();
        cluster.stop("first");

        try (StoppedDirectory stopped = StoppedDirectory.open(directory)) {
            assertThat(stopped.revision()).isEqualTo(seen);
        }
        MemberStore.restore(
                file,
                cluster.config("second")
                        .peerAdvertise(cluster.address("second"))
                        .build(),
                seen);
        MemberStore second = cluster.start("second");

        assertThat(second.revision()).isGreaterThan(Math.max(seen, revision + BackupFiles.REVISIONS_SKIPPED));
        assertThat(FailureKinds.kindOf(second.range(Op.Range.of(KeyRange.all(), seen, 0), ReadLevel.LINEARIZABLE)))
                .isEqualTo(Kind.COMPACTED);
    }

    /** Backups are often kept read-only, and the member may run under a different account than the restore. */
    @Test
    void readOnlyBackupRestoresToOwnerWritableDatabase() throws Exception {
        MemberStore old = cluster.start("old");
        old.backup(file);
        cluster.stop("old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
        DatastoreConfig config = cluster.config("new").build();

        MemberStore.restore(file, config);

        Path database = config.directory().resolve("db").resolve("quorlite.db");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(database)))
                .isEqualTo("rw-------");
    }

    private MemberStore restore(String name) throws IOException {
        MemberStore.restore(
                file, cluster.config(name).peerAdvertise(cluster.address(name)).build());
        return cluster.start(name);
    }

    private static List<KeyValue> keys(MemberStore store) throws Exception {
        return get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                .kvs();
    }
}
