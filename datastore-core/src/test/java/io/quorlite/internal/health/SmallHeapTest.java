package io.quorlite.internal.health;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A store whose limits follow from a heap of 4 MiB: 256 KiB for results and 410 KiB for the key index. */
@Timeout(120)
@RealTime
@SafetyVerdict
class SmallHeapTest {
    private static final HeapLimits HEAP = new HeapLimits(4 << 20);
    private static final Op.Range ALL = Op.Range.of(KeyRange.all());

    @TempDir
    Path temp;

    private MemberStore open() throws IOException {
        MemberEnvironment real = MemberEnvironment.REAL;
        return DatastoreAccess.open(
                DatastoreConfig.inDirectory(temp.resolve("small")),
                RaftLog::create,
                new MemberEnvironment(
                        real.nanoClock(), real.random(), real.threads(), real.stores(), real.volumes(), HEAP));
    }

    private static void putLargeValues(MemberStore store) throws Exception {
        for (int i = 0; i < 10; i++) {
            put(store, "large" + i, "x".repeat(50_000));
        }
    }

    private static Txn txn(List<? extends Op> ops) {
        return new Txn(List.of(), List.copyOf(ops), List.of());
    }

    private static Op.Put putOf(String key) {
        return Op.Put.of(Bytes.utf8(key), Bytes.EMPTY);
    }

    @Test
    void rejectsRequestWithHugeResultAndChangesNothing() throws Exception {
        try (MemberStore store = open()) {
            putLargeValues(store);
            long revision = store.revision();
            Op.Range sorted = new Op.Range(
                    KeyRange.all(), 0, 0, Op.SortTarget.VALUE, Op.SortOrder.DESCEND, false, false, 0, 0, 0, 0);
            List<Op.Put> keepingValues = IntStream.range(0, 10)
                    .mapToObj(i -> new Op.Put(Bytes.utf8("large" + i), Bytes.EMPTY, 0, false, true, false))
                    .toList();

            for (Supplier<CompletableFuture<?>> request : List.<Supplier<CompletableFuture<?>>>of(
                    () -> store.txn(txn(List.of(putOf("a"), ALL)), ReadLevel.LINEARIZABLE),
                    () -> store.txn(txn(keepingValues), ReadLevel.LINEARIZABLE),
                    () -> store.txn(txn(List.of(ALL)), ReadLevel.LINEARIZABLE),
                    () -> store.delete(new Op.DeleteRange(KeyRange.all(), true)),
                    () -> store.range(sorted, ReadLevel.LINEARIZABLE))) {
                assertThat(FailureKinds.kindOf(request.get())).isEqualTo(Kind.REQUEST_TOO_LARGE);
            }

            assertThat(store.revision()).isEqualTo(revision);
            Op.Range newest = new Op.Range(
                    KeyRange.all(), 0, 1, Op.SortTarget.MOD_REVISION, Op.SortOrder.DESCEND, false, false, 0, 0, 0, 0);
            assertThat(get(store.range(newest, ReadLevel.LINEARIZABLE)).kvs())
                    .extracting(KeyValue::modRevision)
                    .containsExactly(revision);
            assertThat(get(store.txn(
                                    txn(List.of(putOf("a"), Op.Range.of(KeyRange.all(), 0, 3))),
                                    ReadLevel.LINEARIZABLE))
                            .revision())
                    .isEqualTo(revision + 1);
        }
    }

    @Test
    void concurrentWritesGetResultsThatWouldNotFitTogether() throws Exception {
        try (MemberStore store = open()) {
            putLargeValues(store);
            List<CompletableFuture<TxnResult>> results = new ArrayList<>();
            for (KeyRange keys : List.of(KeyRange.single(Bytes.utf8("large0")), KeyRange.prefix(Bytes.utf8("large")))) {
                Txn txn = txn(List.of(Op.Range.of(keys, 0, 2), putOf("a")));
                for (int i = 0; i < 40; i++) {
                    results.add(store.txn(txn, ReadLevel.LINEARIZABLE));
                }
            }

            for (CompletableFuture<TxnResult> result : results) {
                assertThat(get(result).results()).hasSize(2);
            }
        }
    }

    @Test
    void rejectsWriteThatWouldScanDatabaseThousandsOfTimes() throws Exception {
        try (MemberStore store = open()) {
            putLargeValues(store);
            DatastoreAccess.node(store).state().save(); // the database's size counts saved rows
            Compare scan =
                    new Compare(KeyRange.all(), Compare.Target.VALUE, Compare.Relation.NOT_EQUAL, 0, Bytes.EMPTY);
            Op scans = new Op.Nested(new Txn(Collections.nCopies(60, scan), List.of(), List.of()));
            List<Op> ops = new ArrayList<>(Collections.nCopies(60, scans));
            ops.add(putOf("a"));

            assertThatThrownBy(() -> get(store.txn(txn(ops), ReadLevel.LINEARIZABLE)))
                    .hasMessageContaining("may scan");
            assertThat(get(store.txn(txn(List.of(scans, putOf("a"))), ReadLevel.LINEARIZABLE))
                            .succeeded())
                    .isTrue();
        }
    }

    /** The proposer is used directly, as if the data had grown after the check, or release 0.2 had logged the entry. */
    @Test
    void appliesCommittedWriteWhoseResultDoesNotFit() throws Exception {
        try (MemberStore store = open()) {
            putLargeValues(store);
            Txn txn = txn(List.of(ALL, new Op.DeleteRange(KeyRange.prefix(Bytes.utf8("large")), true), putOf("a")));

            Outcome outcome = get(DatastoreAccess.node(store).log().proposer().propose(new Command.Write(txn)));

            assertThat(outcome).isEqualTo(new Outcome.ResultDropped(store.revision(), true));
            assertThat(get(store.range(ALL, ReadLevel.LINEARIZABLE)).kvs())
                    .extracting(KeyValue::key)
                    .containsExactly(Bytes.utf8("a"));
        }
    }

    private static Txn hundredKeys(int batch) {
        return txn(IntStream.range(0, 100)
                .mapToObj(i -> putOf("key-" + batch + "-" + i))
                .toList());
    }

    @Test
    void rejectsGrowthOfAFullIndexAndRecoversAfterACompaction() throws Exception {
        long full;
        try (MemberStore store = open()) {
            int batch = 0;
            while (batch < 100
                    && get(store.txn(hundredKeys(batch), ReadLevel.LINEARIZABLE)
                            .handle((done, failure) -> failure == null))) {
                batch++;
            }
            assertThatThrownBy(() -> get(store.txn(hundredKeys(100), ReadLevel.LINEARIZABLE)))
                    .hasMessageContaining("a heap of 64m");
            assertThat(store.status().alarms()).containsExactly("NOSPACE heap");
            assertThat(store.indexMemory().isNearLimit()).isTrue();
            full = store.indexMemory().usedBytes();
            assertThat(full).isLessThan(HEAP.indexBytes());
            store.backup(temp.resolve("full.db"));
        }
        assertThat(BackupFiles.facts(temp.resolve("full.db")).indexBytes()).isEqualTo(full);
        try (MemberStore store = open()) {
            assertThat(store.indexMemory().usedBytes()).isEqualTo(full);

            get(store.compact(
                    get(store.delete(new Op.DeleteRange(KeyRange.all(), false))).revision(), true));
            assertThat(store.indexMemory().usedBytes())
                    .as("the tombstones of the compacted revision stay")
                    .isEqualTo(full);
            long next = get(store.txn(hundredKeys(100), ReadLevel.LINEARIZABLE)).revision();
            assertThat(FailureKinds.kindOf(store.txn(hundredKeys(101), ReadLevel.LINEARIZABLE)))
                    .as("only the write that enables the next compaction exceeds the limit")
                    .isEqualTo(Kind.NO_SPACE);
            get(store.delete(new Op.DeleteRange(KeyRange.all(), false)));
            assertThat(store.revision()).isEqualTo(next + 1);
            get(store.compact(
                    get(store.txn(compactionClaim(), ReadLevel.LINEARIZABLE)).revision(), true));

            assertThat(store.indexMemory().usedBytes()).isLessThan(1_000);
            assertThat(store.status().alarms()).isEmpty();
        }
    }

    private static Txn compactionClaim() {
        Bytes key = Bytes.utf8("compact_rev_key");
        Compare absent =
                new Compare(KeyRange.single(key), Compare.Target.VERSION, Compare.Relation.EQUAL, 0, Bytes.EMPTY);
        return new Txn(
                List.of(absent), List.of(Op.Put.of(key, Bytes.utf8("2"))), List.of(Op.Range.of(KeyRange.single(key))));
    }

    @Test
    void acceptsTheApiserversCompactionWriteAtTheQuota() throws Exception {
        try (MemberStore store = open()) {
            store.quotaBytes(1);

            assertThat(FailureKinds.kindOf(store.put(putOf("a")))).isEqualTo(Kind.NO_SPACE);
            assertThat(get(store.txn(compactionClaim(), ReadLevel.LINEARIZABLE)).succeeded())
                    .isTrue();
        }
    }

    @Test
    void refusesToRestoreMoreKeysThanTheHeapHolds() throws Exception {
        Path backup = temp.resolve("large.db");
        try (MemberStore large = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("large")))) {
            for (int batch = 0; batch < 50; batch++) {
                get(large.txn(hundredKeys(batch), ReadLevel.LINEARIZABLE));
            }
            large.backup(backup);
        }
        try (MemberStore store = open()) {
            assertThatThrownBy(() -> store.restoreCluster(backup, true, bytes -> {}))
                    .hasMessageContaining("too small for the backup's keys; restart it with a heap of 64m");
            assertThat(store.revision()).isOne();
        }
    }
}
