package io.quorlite.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.Disks;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.DiskStatus.Room;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.storage.disk.Volume;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three members with the real Raft library whose disks fill up one after another. */
@Full
@RealTime
@SafetyVerdict
class FullDisksTest {
    private static final long PLENTY = 50L << 30;
    private static final long LITTLE = 60L << 20;

    private static final class FakeVolume implements Volume {
        volatile long free = PLENTY;

        @Override
        public long totalBytes() {
            return 2 * PLENTY;
        }

        @Override
        public long freeBytes() {
            return free;
        }
    }

    @TempDir
    Path temp;

    private final List<FakeVolume> volumes = new ArrayList<>();
    private final List<MemberStore> stores = new ArrayList<>();

    @BeforeEach
    void open() throws Exception {
        LoopbackCluster cluster = new LoopbackCluster(temp, config -> {});
        for (int i = 0; i < LoopbackCluster.SIZE; i++) {
            volumes.add(new FakeVolume());
            stores.add(DatastoreAccess.open(cluster.config(i).build(), RaftLog::create, Disks.on(volumes.get(i))));
        }
        for (MemberStore store : stores) {
            Polling.await("a leader that all follow", () -> {
                return store.checkLinearizable()
                        .handle((revision, failure) -> failure == null)
                        .join();
            });
        }
    }

    @AfterEach
    void close() {
        stores.forEach(MemberStore::close);
    }

    @Test
    void leaderWithFullDiskTransfersLeadership() throws Exception {
        int leader = leader();
        int other = (leader + 1) % 3;

        fill(leader, LITTLE, Room.FULL);

        assertThat(FailureKinds.kindOf(stores.get(leader).put(put("refused")))).isEqualTo(Kind.NO_SPACE);
        Polling.await("another leader", () -> stores.stream().anyMatch(this::leads) && leader() != leader);
        LoopbackCluster.put(stores.get(other), "a", "1");
    }

    @Test
    void memberWithoutSpaceLagsAndCatchesUpOnceSpaceIsFreed() throws Exception {
        int full = (leader() + 1) % 3;
        int other = (full + 1) % 3;
        fill(full, 0, Room.NONE);
        long before = stores.get(full).revision();

        for (int i = 0; i < 20; i++) {
            LoopbackCluster.put(stores.get(other), "key-" + i, "value");
        }

        assertThat(stores.get(full).revision()).isEqualTo(before);
        fill(full, PLENTY, Room.ENOUGH);
        Polling.await(
                "the member that had no room",
                () -> stores.get(full).revision() == stores.get(other).revision());
    }

    @Test
    void rejectsGrowthButAcceptsDeletesIfNoQuorumHasSpace() throws Exception {
        LoopbackCluster.put(stores.get(0), "a", "1");
        fill(1, LITTLE, Room.FULL);
        fill(2, LITTLE, Room.FULL);

        Polling.await(
                "the news at the one with room",
                () -> DatastoreAccess.node(stores.get(0)).health().fullDisks().isQuorumFull());
        assertThat(FailureKinds.kindOf(stores.get(0).put(put("refused")))).isEqualTo(Kind.NO_SPACE);
        assertThat(stores.get(0).status().alarms()).containsExactly("NOSPACE disk");
        assertThat(LoopbackCluster.get(stores.get(0).delete(new Op.DeleteRange(KeyRange.all(), false)))
                        .deleted())
                .isEqualTo(1);

        fill(1, PLENTY, Room.ENOUGH);
        Polling.await(
                "the news of room",
                () -> !DatastoreAccess.node(stores.get(0)).health().fullDisks().isQuorumFull());
        LoopbackCluster.put(stores.get(0), "b", "2");
    }

    private int leader() throws Exception {
        Polling.await("a leader", () -> stores.stream().anyMatch(this::leads));
        for (int i = 0; i < stores.size(); i++) {
            if (leads(stores.get(i))) {
                return i;
            }
        }
        return leader();
    }

    private boolean leads(MemberStore store) {
        return store.status().replication().isLeader();
    }

    private void fill(int member, long freeBytes, Room expected) throws Exception {
        volumes.get(member).free = freeBytes;
        Polling.await(
                "room of member " + member + ": " + expected,
                () -> stores.get(member).disk().room() == expected);
    }

    private static Op.Put put(String key) {
        return Op.Put.of(Bytes.utf8(key), Bytes.utf8("value"));
    }
}
