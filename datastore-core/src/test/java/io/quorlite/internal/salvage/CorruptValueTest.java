package io.quorlite.internal.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.storage.sqlite.CorruptRowException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.testing.FileDamage;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions on a single node with one corrupt value. */
@RealTime
@SafetyVerdict
class CorruptValueTest {
    private static final Bytes KEY = Bytes.utf8("corrupt");
    private static final Bytes OTHER = Bytes.utf8("other");
    private static final Bytes VALUE = Bytes.utf8("the original value");
    private static final Op.Put PUT = Op.Put.of(OTHER, Bytes.utf8("changed"));
    private static final Txn SWAP =
            new Txn(List.of(Compare.value(KEY, Compare.Relation.EQUAL, VALUE)), List.of(PUT), List.of());

    @TempDir
    Path parent;

    private Path directory;

    @BeforeEach
    void write() throws IOException {
        directory = parent.resolve("node");
        try (MemberStore store = SampleDirectory.open(directory)) {
            store.put(Op.Put.of(KEY, VALUE)).join();
            store.put(Op.Put.of(OTHER, OTHER)).join();
        }
        Files.copy(database(), parent.resolve("intact.db"));
    }

    private Path database() {
        return directory.resolve("db/quorlite.db");
    }

    private void rollBackDatabase() throws IOException {
        Files.copy(parent.resolve("intact.db"), database(), StandardCopyOption.REPLACE_EXISTING);
    }

    private MemberStore openCorrupt() throws IOException {
        FileDamage.replace(database(), "original", "XXXXXXXX");
        return SampleDirectory.open(directory);
    }

    private static List<KeyValue> read(MemberStore store, KeyRange range) {
        return store.range(Op.Range.of(range), ReadLevel.LINEARIZABLE).join().kvs();
    }

    @Test
    void failsOnlyRequestsThatNeedTheValueAndReplaysAlikeOnAnIntactDatabase() throws Exception {
        List<KeyValue> served;
        try (MemberStore store = openCorrupt()) {
            Txn staleUpdate = new Txn(
                    List.of(Compare.modRevision(KEY, 1)), List.of(PUT), List.of(Op.Range.of(KeyRange.single(KEY))));
            for (Txn txn : List.of(
                    SWAP,
                    Txn.of(new Op.Nested(SWAP)),
                    staleUpdate,
                    Txn.of(new Op.Put(KEY, Bytes.EMPTY, 0, false, true, false)))) {
                assertThat(FailureKinds.kindOf(store.txn(txn, ReadLevel.LINEARIZABLE)))
                        .isEqualTo(DatastoreException.Kind.CORRUPT);
            }
            assertThatThrownBy(() -> store.delete(new Op.DeleteRange(KeyRange.single(KEY), true))
                            .join())
                    .hasMessageContaining("was committed");
            served = read(store, KeyRange.all());
            assertThat(served).extracting(KeyValue::value).containsExactly(OTHER);
        }

        rollBackDatabase();
        try (MemberStore store = SampleDirectory.open(directory)) {
            assertThat(read(store, KeyRange.all())).isEqualTo(served);
        }
    }

    @Test
    void writesKeepTheirOrderWhileAValueIsVerified() throws Exception {
        try (MemberStore store = SampleDirectory.open(directory)) {
            List<CompletableFuture<TxnResult>> writes = IntStream.range(0, 200)
                    .mapToObj(i -> store.txn(i % 7 == 0 ? SWAP : Txn.of(PUT), ReadLevel.LINEARIZABLE))
                    .toList();
            assertThat(writes.stream().map(write -> write.join().revision())).isSorted();
        }
    }

    @Test
    void loggedComparisonOfTheValueStopsTheNodeUntilItIsSalvaged() throws Exception {
        try (MemberStore store = SampleDirectory.open(directory)) {
            store.txn(SWAP, ReadLevel.LINEARIZABLE).join();
        }
        rollBackDatabase();
        assertThatThrownBy(() -> {
                    try (MemberStore store = openCorrupt()) {
                        store.terminated().getNow(null);
                    }
                })
                .hasRootCauseInstanceOf(CorruptRowException.class);

        assertThat(new Salvage(directory).into(parent.resolve("new"), 42).isEmpty())
                .isTrue();
        try (MemberStore store = SampleDirectory.open(parent.resolve("new"))) {
            assertThat(read(store, KeyRange.all())).extracting(KeyValue::value).containsExactly(VALUE, PUT.value());
        }
    }
}
