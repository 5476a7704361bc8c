package io.quorlite.internal.kvstore.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.testing.Full;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the builder produces the same index as appending the same versions one by one. */
class IndexBuilderTest {
    private final IndexBuilder builder = new IndexBuilder();
    private final KeyIndex index = new IndexBuilder().build();
    private long main = 1;

    @Test
    void isEmptyWithoutVersions() {
        KeyIndex built = builder.build();

        assertThat(built.count(KeyRange.all(), Long.MAX_VALUE)).isZero();
        built.append(Bytes.utf8("a"), Revision.pack(2, 0), false, 2, 1, false, 0);
        assertThat(built.count(KeyRange.all(), Long.MAX_VALUE)).isEqualTo(1);
    }

    @Test
    void sequentialKeysFillChunksCompletely() {
        for (int i = 0; i < 10 * KeyChunk.KEYS_MAX; i++) {
            add(i, true);
        }

        assertThat(index.chunkCount()).isEqualTo(10);
    }

    @Test
    void builtChunksHaveSpaceForNewKeys() {
        for (int i = 0; i < 10 * IndexBuilder.CHUNK_KEYS; i++) {
            add(2 * i, true);
        }
        KeyIndex built = builder.build();

        for (int i = 0; i < 10 * IndexBuilder.CHUNK_KEYS; i += 8) {
            built.append(key(2 * i + 1), Revision.pack(++main, 0), false, main, 1, false, 0);
        }

        assertThat(built.chunkCount()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @Full
    void builtIndexMatchesIncrementalIndex(long seed) {
        Random random = new Random(seed);
        int keys = 1 + random.nextInt(3_000);
        double deletions = random.nextDouble() / 2;
        for (int i = 0; i < 6_000; i++) {
            add(random.nextInt(keys), random.nextDouble() >= deletions);
        }
        KeyIndex built = builder.build();
        assertSame(built, random, keys);

        for (int i = 0; i < 1_000; i++) {
            Bytes key = key(random.nextInt(keys));
            boolean alive = random.nextBoolean();
            long packed = Revision.pack(++main, 0);
            index.append(key, packed, !alive, alive ? main : 0, alive ? 1 : 0, false, 0);
            built.append(key, packed, !alive, alive ? main : 0, alive ? 1 : 0, false, 0);
        }
        assertSame(built, random, keys);
    }

    /**
     * Adds a version to both. A key's first version may be a tombstone, as it is after a compaction removed the earlier
     * ones.
     */
    private void add(int number, boolean alive) {
        long packed = Revision.pack(++main, 0);
        assertThat(builder.append(key(number), packed, !alive, alive ? main : 0, alive ? 1 : 0, false, 0))
                .isEqualTo(index.latest(key(number)));
        index.append(key(number), packed, !alive, alive ? main : 0, alive ? 1 : 0, false, 0);
    }

    private void assertSame(KeyIndex built, Random random, int keys) {
        for (int i = 0; i < 200; i++) {
            long limit = i == 0 ? Long.MAX_VALUE : Revision.lastOf(1 + random.nextInt((int) main));
            KeyRange range =
                    i < 2 ? KeyRange.all() : KeyRange.between(key(random.nextInt(keys)), key(random.nextInt(keys)));
            assertThat(built.count(range, limit)).isEqualTo(index.count(range, limit));
            assertThat(scan(built, range, limit)).isEqualTo(scan(index, range, limit));
        }
        for (int number = 0; number < keys; number++) {
            assertThat(built.latest(key(number))).isEqualTo(index.latest(key(number)));
        }
    }

    private static List<String> scan(KeyIndex index, KeyRange range, long limit) {
        List<String> found = new ArrayList<>();
        index.scan(range, limit, (key, packed, history) -> found.add(key + "@" + packed));
        return found;
    }

    private static Bytes key(int number) {
        return Bytes.utf8(String.format("k%06d", number));
    }
}
