package io.quorlite.internal.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import org.jspecify.annotations.Nullable;

/**
 * Runs random histories on two stores that differ in when they delete compacted rows and reopen, and compares both with
 * a model that keeps every version.
 */
@Full
class StoreModelTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e");

    /** A step of a history. */
    sealed interface Step {
        /**
         * A transaction, with one bit per key: it puts the keys in {@code puts} and then deletes the existing keys in
         * {@code deletes}.
         */
        record Transaction(int puts, int deletes, int valueBytes) implements Step {}

        /** Compacts to {@code back} revisions before the newest. */
        record Compact(int back) implements Step {}

        record Slice(int rows) implements Step {}

        record Reopen(boolean clean) implements Step {}

        /** Verifies the stores, saves their pending batches, and verifies them again. */
        record Save() implements Step {}
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Step> transaction = Combinators.combine(
                        Arbitraries.integers().between(0, 31),
                        Arbitraries.integers().between(0, 31),
                        Arbitraries.frequency(Tuple.of(8, 5), Tuple.of(1, 0), Tuple.of(1, 9000)))
                .as(Step.Transaction::new);
        Arbitrary<Step> compact = Arbitraries.integers().between(0, 6).map(Step.Compact::new);
        Arbitrary<Step> slice = Arbitraries.integers().between(1, 4).map(Step.Slice::new);
        Arbitrary<Step> reopen = Arbitraries.of(true, false).map(Step.Reopen::new);
        return Arbitraries.frequencyOf(
                        Tuple.of(12, transaction),
                        Tuple.of(3, compact),
                        Tuple.of(4, slice),
                        Tuple.of(1, reopen),
                        Tuple.of(4, Arbitraries.just(new Step.Save())))
                .list()
                .ofMinSize(5)
                .ofMaxSize(60);
    }

    @Property(tries = 40)
    void matchesModelAndHashesEquallyRegardlessOfSweepTiming(@ForAll("steps") List<Step> steps) throws IOException {
        Path directory = Files.createTempDirectory("store-model");
        try (StoreFixture sliced = new StoreFixture(directory.resolve("sliced.db"));
                StoreFixture lazy = StoreFixture.withoutRowCache(directory.resolve("lazy.db"))) {
            NaiveHistory model = new NaiveHistory();
            for (Step step : steps) {
                run(step, sliced, lazy, model);
            }
            verify(sliced, model);
            verify(lazy, model);
            assertThat(sliced.store.hash(0)).isEqualTo(lazy.store.hash(0));
            lazy.sweep();
            assertThat(lazy.store.hash(0)).isEqualTo(sliced.store.hash(0));
            verify(lazy, model);
        } finally {
            deleteAll(directory);
        }
    }

    private static void run(Step step, StoreFixture sliced, StoreFixture lazy, NaiveHistory model) throws IOException {
        if (step instanceof Step.Transaction transaction) {
            write(transaction, sliced, model);
            write(transaction, lazy, null);
        } else if (step instanceof Step.Compact compact) {
            StorePosition position = sliced.store.position();
            long revision = position.revision() - compact.back();
            if (revision > position.compactRevision() && revision >= 1) {
                sliced.compact(revision);
                lazy.compact(revision);
            }
        } else if (step instanceof Step.Slice slice) {
            sliced.store.compactStep(slice.rows());
            sliced.store.defragmentStep(slice.rows() % 2 == 0);
            verify(sliced, model);
        } else if (step instanceof Step.Reopen reopen) {
            if (reopen.clean()) {
                sliced.reopen();
            } else {
                sliced.store.save();
                sliced.store.abandon();
                sliced.store = SqliteStore.open(sliced.file, 2, sliced.fatal::add);
            }
            verify(sliced, model);
        } else if (step instanceof Step.Save) {
            for (StoreFixture fixture : List.of(sliced, lazy)) {
                verify(fixture, model);
                fixture.store.save();
                verify(fixture, model);
            }
        } else {
            throw new AssertionError(step);
        }
    }

    private static void write(Step.Transaction step, StoreFixture fixture, @Nullable NaiveHistory model) {
        fixture.batch(() -> {
            KeySpace keys = fixture.store.keySpace();
            long main = keys.currentRevision() + 1;
            int sub = 0;
            for (int i = 0; i < 2 * KEYS.size(); i++) {
                Bytes key = Bytes.utf8(KEYS.get(i % KEYS.size()));
                KeyValue kv = null;
                if (i < KEYS.size() && (step.puts() >> i & 1) != 0) {
                    kv = StoreFixture.put(keys, key, Bytes.utf8("x".repeat(step.valueBytes())), main * 31 + i);
                } else if (i >= KEYS.size()
                        && (step.deletes() >> (i - KEYS.size()) & 1) != 0
                        && keys.latest(key) != null) {
                    kv = KeyValue.tombstone(key, main);
                }
                if (kv != null) {
                    keys.append(new Revision(main, sub++), kv);
                    if (model != null) {
                        model.add(kv);
                    }
                }
            }
            if (sub > 0) {
                keys.complete(main);
            }
        });
    }

    private static void verify(StoreFixture fixture, NaiveHistory model) {
        StorePosition position = fixture.store.position();
        long compacted = position.compactRevision();
        for (long revision = Math.max(1, compacted); revision <= position.revision(); revision++) {
            long at = revision;
            assertThat(fixture.dump(at)).isEqualTo(model.dump(at));
            assertThat(fixture.store.<Long>read(keys -> keys.count(KeyRange.all(), at)))
                    .isEqualTo(model.aliveAt(at).size());
            for (KeyValue kv : model.aliveAt(at).values()) {
                assertThat(fixture.store.<KeyValue>read(keys -> keys.get(kv.key(), at)))
                        .isEqualTo(kv);
            }
        }
        long from = Math.max(1, compacted);
        assertThat(fixture.events(from, position.revision()))
                .isEqualTo(model.events(from, position.revision(), compacted));
        if (compacted > 1) {
            assertThatThrownBy(() -> fixture.dump(compacted - 1)).isInstanceOf(MvccException.class);
        }
    }

    static void deleteAll(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
