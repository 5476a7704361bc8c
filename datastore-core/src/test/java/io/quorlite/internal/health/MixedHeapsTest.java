package io.quorlite.internal.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members, of which one has a heap of 4 MiB and the others have 1 GiB. */
@Timeout(120)
@Full
@RealTime
@SafetyVerdict
class MixedHeapsTest {
    private static final HeapLimits SMALL = new HeapLimits(4 << 20);
    private static final int BATCHES_MAX = 100;

    @TempDir
    Path temp;

    private final List<MemberStore> stores = new ArrayList<>();
    private int batches;

    @AfterEach
    void close() {
        stores.forEach(MemberStore::close);
    }

    @Test
    void memberWithLargeHeapEnforcesIndexLimitOfSmallestMember() throws Exception {
        LoopbackCluster cluster = new LoopbackCluster(temp, config -> {});
        MemberEnvironment real = MemberEnvironment.REAL;
        for (int i = 0; i < LoopbackCluster.SIZE; i++) {
            HeapLimits heap = i == 0 ? SMALL : new HeapLimits(1 << 30);
            stores.add(DatastoreAccess.open(
                    cluster.config(i).build(),
                    RaftLog::create,
                    new MemberEnvironment(
                            real.nanoClock(), real.random(), real.threads(), real.stores(), real.volumes(), heap)));
        }
        MemberStore large = stores.get(1);
        Polling.await(
                "a key index near the small member's limit",
                () -> putHundredKeys(large) && large.indexMemory().usedBytes() > SMALL.indexWarningBytes());
        Polling.await(
                "the small member's report",
                () -> DatastoreAccess.node(large)
                        .health()
                        .alarms()
                        .smallestTightHeap()
                        .isPresent());

        Polling.await(
                "a rejected write",
                () -> !putHundredKeys(large) && !large.status().alarms().isEmpty());

        assertThat(large.status().alarms()).containsExactly("NOSPACE heap");
        assertThat(large.indexMemory().usedBytes()).isLessThan(SMALL.loadableIndexBytes());
        assertThatThrownBy(() -> LoopbackCluster.get(large.txn(hundredKeys(), ReadLevel.LINEARIZABLE)))
                .hasMessageContaining("another member with a smaller heap");

        stores.get(0).close();
        stores.set(0, MemberStore.open(cluster.config(0).build()));
        Polling.await(
                "a write after the small member got a larger heap",
                () -> large.status().alarms().isEmpty() && putHundredKeys(large));
    }

    private boolean putHundredKeys(MemberStore store) throws Exception {
        assertThat(batches).as("accepted batches").isLessThan(BATCHES_MAX);
        boolean accepted = LoopbackCluster.get(
                store.txn(hundredKeys(), ReadLevel.LINEARIZABLE).handle((result, failure) -> failure == null));
        batches += accepted ? 1 : 0;
        return accepted;
    }

    private Txn hundredKeys() {
        List<Op> puts = IntStream.range(0, 100)
                .<Op>mapToObj(i -> Op.Put.of(Bytes.utf8("key-" + batches + "-" + i), Bytes.EMPTY))
                .toList();
        return new Txn(List.of(), puts, List.of());
    }
}
