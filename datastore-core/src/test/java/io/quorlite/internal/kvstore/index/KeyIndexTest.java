package io.quorlite.internal.kvstore.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.testing.Full;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyIndexTest {
    private static final List<Bytes> PREFIXES = Stream.of(
                    "k000", "k0001", "k00012", "k0003", "k001", "k", "k000007", "l")
            .map(Bytes::utf8)
            .toList();

    private final KeyIndex index = new IndexBuilder().build();
    // per key: packed revision to liveness
    private final TreeMap<Bytes, TreeMap<Long, Boolean>> model = new TreeMap<>();
    private long main = 1;

    @Test
    void isEmptyAtFirst() {
        assertThat(index.count(KeyRange.all(), Long.MAX_VALUE)).isZero();
        assertThat(index.latest(Bytes.utf8("a"))).isNull();
        assertThat(index.compact(null, 100, 5, packed -> {})).isNull();
    }

    @Test
    void sequentialKeysFillChunksCompletely() {
        for (int i = 0; i < 10 * KeyChunk.KEYS_MAX; i++) {
            write(key(i), true);
        }

        assertThat(index.chunkCount()).isEqualTo(10);
        assertSameAsModel(new Random(1), 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @Full
    void matchesSortedMapModel(long seed) {
        Random random = new Random(seed);
        int keys = 1 + random.nextInt(2_000);
        long compacted = 0;
        for (int round = 0; round < 20; round++) {
            double deletions = random.nextDouble();
            for (int i = 0; i < 300; i++) {
                Bytes key = key(random.nextInt(keys));
                boolean alive = isAlive(key);
                write(key, !alive || random.nextDouble() >= deletions);
            }
            if (random.nextInt(3) == 0) {
                compacted = compacted + 1 + random.nextInt((int) (main - compacted));
                compact(compacted, 1 + random.nextInt(500));
            }
            assertSameAsModel(random, compacted);
            List<Bytes> prefixes = PREFIXES.subList(0, 1 + random.nextInt(PREFIXES.size()));
            PREFIXES.forEach(
                    prefix -> assertThat(index.trackedSpace(prefix)).isEqualTo(expectedSpace(KeyRange.prefix(prefix))));
            index.track(prefixes);
        }
    }

    @Test
    void countsMoreThanFourGibibytesOfHistoryOfOneKey() {
        for (int i = 0; i < 6_000; i++) {
            write(key(1), true);
        }
        assertThat(index.space(KeyRange.all()).bytes()).isGreaterThan(1L << 32);
        assertSameAsModel(new Random(1), 0);

        compact(1_000, 100);
        write(key(0), true);

        assertThat(index.space(KeyRange.single(key(1)))).isEqualTo(expectedSpace(KeyRange.single(key(1))));
    }

    @Test
    void countsAWriteInTheRightChunkIfTheChunkWasSplitAfterTheKeysLookup() {
        for (int i = 0; i < KeyChunk.KEYS_MAX; i++) {
            write(key(2 * i), true);
        }
        main += 3 - main % 3; // the next two writes look nothing up
        var unused = index.latest(key(200));

        write(key(1), true);
        write(key(200), true);

        assertSameAsModel(new Random(1), 0);
    }

    @Test
    void keepsTheLargestGroupsAndAddsUpTheRest() {
        for (int i = 0; i < 2_000; i++) {
            write(key(i), true);
        }
        for (int i = 0; i < 300; i++) {
            write(key(i % 3 == 0 ? 1_234 : 17), true);
        }

        GroupedSpace<String> space =
                index.spaceByGroup(KeyRange.all(), key -> key.toString().substring(0, 6), 2);

        assertThat(space.groups())
                .containsExactly(
                        Map.entry("k00001", expectedSpace(KeyRange.prefix(Bytes.utf8("k00001")))),
                        Map.entry("k00123", expectedSpace(KeyRange.prefix(Bytes.utf8("k00123")))));
        assertThat(space.groups().values().stream().reduce(space.rest(), SpaceUsage::plus))
                .isEqualTo(expectedSpace(KeyRange.all()));
    }

    @Test
    void doesNotVisitTheKeysOfAChunkThatIsInOneGroup() {
        for (int i = 0; i < 2_000; i++) {
            write(key(i), true);
        }
        List<Bytes> visited = new ArrayList<>();
        KeyGrouping<String> thousands = new KeyGrouping<>() {
            @Override
            public String groupOf(Bytes key) {
                visited.add(key);
                return key.toString().substring(0, 4);
            }

            @Override
            public boolean isUniform(Bytes first, Bytes last) {
                return first.at(3) == last.at(3);
            }
        };

        assertThat(index.spaceByGroup(KeyRange.fromKey(key(5)), thousands, 10).groups())
                .containsOnly(
                        Map.entry("k000", expectedSpace(KeyRange.between(key(5), key(1_000)))),
                        Map.entry("k001", expectedSpace(KeyRange.fromKey(key(1_000)))));
        assertThat(visited).hasSizeLessThan(2 * KeyChunk.KEYS_MAX);
    }

    @Test
    void compactionRemovesEmptiedChunks() {
        for (int i = 0; i < 2_000; i++) {
            write(key(i), true);
        }
        for (int i = 0; i < 1_990; i++) {
            write(key(i), false);
        }
        write(key(5_000), true);
        compact(main, 100);

        assertThat(index.chunkCount()).isEqualTo(1);
        assertSameAsModel(new Random(1), main);
    }

    @Test
    void findsKeyRecreatedAfterCompactionRemovedIt() {
        Bytes key = key(1);
        write(key, true);
        write(key, false);
        assertThat(index.latest(key)).isNull();

        index.compact(null, 100, main, packed -> {});
        write(key(2), true); // advances the revision, so the next compaction removes the tombstone
        index.latest(key);
        index.compact(null, 100, main, packed -> {});
        write(key, true);

        assertThat(index.latest(key)).isNotNull();
    }

    @Test
    void countsCorrectlyDuringConcurrentWrites() throws Exception {
        AtomicLong visible = new AtomicLong(Revision.lastOf(1));
        AtomicBoolean done = new AtomicBoolean();
        AtomicReference<String> wrong = new AtomicReference<>();
        // Key i is created at revision 2 + i and never deleted, so there are r - 1 keys at revision r.
        Thread reader = new Thread(() -> {
            while (!done.get() && wrong.get() == null) {
                long limit = visible.get();
                long[] scanned = {0};
                index.scan(KeyRange.all(), limit, (key, packed, history) -> ++scanned[0] > 0);
                long counted = index.count(KeyRange.all(), limit);
                long expected = Revision.mainOf(limit) - 1;
                if (counted != expected || scanned[0] != expected) {
                    wrong.set("at " + expected + " counted " + counted + ", scanned " + scanned[0]);
                }
            }
        });
        reader.start();
        for (int i = 0; i < 20_000; i++) {
            long packed = Revision.pack(2 + i, 0);
            index.append(key((int) (i * 7919L % 20_000)), packed, false, 2 + i, 1, false, 0);
            visible.set(packed);
        }
        done.set(true);
        reader.join();

        assertThat(wrong.get()).isNull();
    }

    private static Bytes key(int number) {
        return Bytes.utf8(String.format("k%06d", number));
    }

    private boolean isAlive(Bytes key) {
        TreeMap<Long, Boolean> versions = model.get(key);
        return versions != null && versions.lastEntry().getValue();
    }

    private void write(Bytes key, boolean alive) {
        long packed = Revision.pack(++main, 0);
        if (main % 3 == 0) {
            var unused = index.latest(key); // as a transaction does; the index then caches the key's position
        }
        index.append(key, packed, !alive, alive ? main : 0, alive ? 1 : 0, false, valueLength(packed, alive));
        model.computeIfAbsent(key, k -> new TreeMap<>()).put(packed, alive);
    }

    private void compact(long compacted, int keysMax) {
        List<Long> dropped = new ArrayList<>();
        Bytes after = null;
        do {
            after = index.compact(after, keysMax, compacted, dropped::add);
        } while (after != null);
        List<Long> expected = new ArrayList<>();
        for (TreeMap<Long, Boolean> versions : model.values()) {
            Map.Entry<Long, Boolean> kept = versions.floorEntry(Revision.lastOf(compacted));
            if (kept != null) {
                boolean gone = !kept.getValue() && Revision.mainOf(kept.getKey()) < compacted;
                Map<Long, Boolean> superseded = versions.headMap(kept.getKey(), gone);
                expected.addAll(superseded.keySet());
                superseded.clear();
            }
        }
        model.values().removeIf(Map::isEmpty);
        assertThat(dropped).containsExactlyInAnyOrderElementsOf(expected);
    }

    /** Compares counts and scans of random ranges at random revisions from {@code compacted} on. */
    private void assertSameAsModel(Random random, long compacted) {
        for (int i = 0; i < 50; i++) {
            long limit =
                    i == 0 ? Long.MAX_VALUE : Revision.lastOf(compacted + random.nextInt((int) (main - compacted) + 1));
            KeyRange range =
                    i < 2 ? KeyRange.all() : KeyRange.between(key(random.nextInt(2_000)), key(random.nextInt(2_000)));
            List<Bytes> scanned = new ArrayList<>();
            index.scan(range, limit, (key, packed, history) -> scanned.add(key));
            assertThat(scanned).isEqualTo(expected(range, limit));
            assertThat(index.count(range, limit)).isEqualTo(scanned.size());
            assertThat(index.space(range)).isEqualTo(expectedSpace(range));
        }
    }

    private static int valueLength(long packed, boolean alive) {
        return alive ? (int) (Revision.mainOf(packed) * 7919 % 2_000_000) : 0;
    }

    private SpaceUsage expectedSpace(KeyRange range) {
        long versions = 0;
        long bytes = 0;
        for (Map.Entry<Bytes, TreeMap<Long, Boolean>> key : model.entrySet()) {
            if (range.contains(key.getKey())) {
                for (Map.Entry<Long, Boolean> version : key.getValue().entrySet()) {
                    versions++;
                    bytes += 64 + key.getKey().length() + valueLength(version.getKey(), version.getValue());
                }
            }
        }
        return new SpaceUsage(expected(range, Long.MAX_VALUE).size(), versions, bytes);
    }

    private List<Bytes> expected(KeyRange range, long limit) {
        return model.entrySet().stream()
                .filter(entry -> range.contains(entry.getKey()))
                .filter(entry -> {
                    Map.Entry<Long, Boolean> version = entry.getValue().floorEntry(limit);
                    return version != null && version.getValue();
                })
                .map(Map.Entry::getKey)
                .toList();
    }
}
