package io.quorlite.internal.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.Disks;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.DiskStatus.Room;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.internal.storage.disk.Volume;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.replication.DiskFullException;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member on a fake volume whose free space the test controls. */
@RealTime
@SafetyVerdict
class FullDiskTest {
    private static final long MIB = 1L << 20;

    private static final class FakeVolume implements Volume {
        volatile long free = 50L << 30;

        @Override
        public long totalBytes() {
            return 100L << 30;
        }

        @Override
        public long freeBytes() {
            return free;
        }
    }

    @TempDir
    Path temp;

    private final FakeVolume volume = new FakeVolume();
    private MemberStore store;

    @BeforeEach
    void open() throws Exception {
        store = DatastoreAccess.open(
                DatastoreConfig.inDirectory(temp),
                (settings, identity, directory) -> MemoryReplication.single(),
                Disks.on(volume));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void fullDiskRejectsGrowthUntilSpaceIsFreed() throws Exception {
        LoopbackCluster.put(store, "a", "1");
        LoopbackCluster.put(store, "event", "1");

        free(60 * MIB, Room.FULL);

        assertThat(FailureKinds.kindOf(store.put(put("b", 1)))).isEqualTo(Kind.NO_SPACE);
        assertThat(FailureKinds.kindOf(store.grantLease(0, 60))).isEqualTo(Kind.NO_SPACE);
        assertThat(store.status().alarms()).containsExactly("NOSPACE disk");
        Txn ifUnchanged = new Txn(
                List.of(Compare.modRevision(Bytes.utf8("event"), 3)),
                List.of(new Op.DeleteRange(KeyRange.single(Bytes.utf8("event")), false)),
                List.of());
        LoopbackCluster.get(store.txn(Txn.of(new Op.Nested(ifUnchanged)), ReadLevel.LINEARIZABLE));
        assertThat(LoopbackCluster.get(store.delete(new Op.DeleteRange(KeyRange.all(), false)))
                        .deleted())
                .isEqualTo(1);
        LoopbackCluster.get(store.compact(5, true));
        assertThat(LoopbackCluster.get(store.system().commit(SystemTxn.put("cluster", Bytes.utf8("1")))))
                .isTrue();

        free(50L << 30, Room.ENOUGH);

        LoopbackCluster.put(store, "b", "2");
        assertThat(store.status().alarms()).isEmpty();
    }

    /**
     * The real disk has space. The backup is rejected because the member must keep the reported free space for itself.
     */
    @Test
    void rejectsBackupThatWouldUseSpaceNeededForDeletions() throws Exception {
        LoopbackCluster.put(store, "a", "1");
        free(10 * MIB, Room.FULL);

        assertThatThrownBy(() -> store.backup(temp.resolve("backup.db")))
                .isInstanceOf(InsufficientSpaceException.class);

        assertThat(temp.resolve("backup.db")).doesNotExist();
        free(50L << 30, Room.ENOUGH);
        store.backup(temp.resolve("backup.db"));
    }

    @Test
    void scarceSpaceIsReportedButWritesAreAccepted() throws Exception {
        free(1L << 30, Room.SCARCE);

        LoopbackCluster.put(store, "a", "1");
        assertThat(store.status().alarms()).isEmpty();
    }

    @Test
    void diskFullErrorStopsMemberAndReleasesReserve() throws Exception {
        Path reserve = temp.resolve("reserve");
        Polling.await("a reserve", () -> Files.exists(reserve) && Files.size(reserve) > 0);
        CompletableFuture<Void> terminated = store.terminated();

        DatastoreAccess.node(store).replica().fatal(new IOException("No space left on device"));

        try {
            terminated.get();
            throw new AssertionError("went on");
        } catch (ExecutionException e) {
            assertThat(e.getCause())
                    .isInstanceOf(DiskFullException.class)
                    .hasMessageContaining("the disk of " + temp)
                    .hasMessageContaining(" is full. ");
        }
        assertThat(Files.size(reserve)).isZero();
    }

    private void free(long bytes, Room expected) throws Exception {
        volume.free = bytes;
        Polling.await("room: " + expected, () -> store.disk().room() == expected);
    }

    private static Op.Put put(String key, int valueBytes) {
        return Op.Put.of(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]));
    }

    /** The etcd snapshot would first be converted to a backup on the same disk. */
    @Test
    void checksDiskSpaceBeforeReadingEtcdSnapshot() throws Exception {
        Path snapshot = temp.resolve("snapshot.db");
        try (FileChannel made = store.openEtcdSnapshot(ReadLevel.LINEARIZABLE);
                InputStream in = Channels.newInputStream(made)) {
            Files.copy(in, snapshot);
        }
        // corrupts the file, which shows whether it is read
        Files.write(snapshot, new byte[32], StandardOpenOption.APPEND);
        volume.free = 0;

        assertThatThrownBy(() -> store.restoreCluster(snapshot, true, bytes -> {}))
                .isInstanceOf(DatastoreException.class)
                .hasMessageContaining("too little for a restore");

        volume.free = 50L << 30;
        assertThatThrownBy(() -> store.restoreCluster(snapshot, true, bytes -> {}))
                .isInstanceOf(DamagedBackupException.class);
    }
}
