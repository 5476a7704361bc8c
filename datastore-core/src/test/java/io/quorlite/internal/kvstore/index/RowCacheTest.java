package io.quorlite.internal.kvstore.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.support.ProcessCaches;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowCacheTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private final RowCache hot = new RowCache(2L * RowCache.SLAB_BYTES);
    private final KeyHistory history = new KeyHistory();

    @Test
    void findsOnlyCachedRows() {
        KeyValue kv = row(5, 100);
        hot.put(history, Revision.pack(5, 0), kv);

        assertThat(find(history, 5, true)).isEqualTo(kv);
        assertThat(find(history, 5, false)).isEqualTo(kv.withoutValue());
        assertThat(find(history, 4, true)).isNull();
        assertThat(find(new KeyHistory(), 5, true)).isNull();
    }

    @Test
    void findsSeveralVersionsOfKeyInAnyInsertionOrder() {
        for (long main : new long[] {7, 5, 6}) {
            hot.put(history, Revision.pack(main, 0), row(main, 10));
        }

        for (long main = 5; main <= 7; main++) {
            assertThat(find(history, main, true)).isEqualTo(row(main, 10));
        }
    }

    @Test
    void forgetsDroppedRowsAndCachesNewOnes() {
        for (int main = 0; main < 1_000; main++) {
            hot.put(history, Revision.pack(main, 0), row(main, 60_000));
            assertThat(find(history, main, true)).isEqualTo(row(main, 60_000));
            if (main % 97 == 0) { // a prime, so that the drops fall on every slab and offset
                ProcessCaches.dropAll();
                assertThat(find(history, main, true)).isNull();
            }
        }
    }

    @Test
    void doesNotCacheLargeValues() {
        hot.put(history, Revision.pack(5, 0), row(5, RowCache.VALUE_BYTES_MAX + 1));

        assertThat(find(history, 5, true)).isNull();
    }

    @Test
    void evictsOldestRowsAndNeverReturnsWrongRow() {
        Random random = new Random(3);
        KeyHistory[] histories = new KeyHistory[2_000];
        for (int main = 0; main < histories.length; main++) {
            histories[main] = new KeyHistory();
            hot.put(histories[main], Revision.pack(main, 0), row(main, random.nextInt(20_000)));
        }

        assertThat(find(histories[0], 0, true)).isNull();
        assertThat(find(histories[histories.length - 1], histories.length - 1, true))
                .isNotNull();
        int found = 0;
        for (int main = 0; main < histories.length; main++) {
            KeyValue kv = find(histories[main], main, true);
            if (kv != null) {
                found++;
                assertThat(kv).isEqualTo(row(main, kv.value().length()));
            }
        }
        assertThat(found).isBetween(40, 400); // one to two slabs of values of 10,000 bytes on average
    }

    @Test
    void growsOnlyAfterCacheMisses() {
        RowCache roomy = new RowCache(16L * RowCache.SLAB_BYTES);
        KeyHistory[] histories = new KeyHistory[64];
        for (int i = 0; i < histories.length; i++) {
            histories[i] = new KeyHistory();
        }

        assertThat(cachedAfterFilling(roomy, histories, false)).isLessThan(histories.length / 2);
        assertThat(cachedAfterFilling(roomy, histories, false)).isLessThan(histories.length / 2);
        for (int round = 0; round < 2; round++) {
            cachedAfterFilling(roomy, histories, true);
        }
        assertThat(cachedAfterFilling(roomy, histories, false)).isEqualTo(histories.length);
    }

    /** Adds 8 MiB of rows and returns how many keys are still cached afterwards. */
    private static long cachedAfterFilling(RowCache rows, KeyHistory[] histories, boolean fetched) {
        for (int main = 0; main < histories.length; main++) {
            KeyValue kv = row(main, 8 * RowCache.SLAB_BYTES / histories.length / 2);
            for (int half = 0; half < 2; half++) {
                if (fetched) {
                    rows.putAfterMiss(histories[main], Revision.pack(main, 0), kv);
                } else {
                    rows.put(histories[main], Revision.pack(main, 0), kv);
                }
            }
        }
        return IntStream.range(0, histories.length)
                .filter(main -> rows.find(histories[main], Revision.pack(main, 0), true, new RowCache.Scratch()))
                .count();
    }

    @Test
    void concurrentReadersNeverSeeTornRows() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        AtomicLong written = new AtomicLong();
        AtomicReference<String> wrong = new AtomicReference<>();
        AtomicLong found = new AtomicLong();
        Thread reader = new Thread(() -> {
            while (!done.get() && wrong.get() == null) {
                long main = Math.max(0, written.get() - 2);
                KeyValue kv = find(history, main, true);
                if (kv != null) {
                    found.incrementAndGet();
                    if (!kv.equals(row(main, kv.value().length()))) {
                        wrong.set("at " + main + " " + kv);
                    }
                }
            }
        });
        reader.start();
        Random random = new Random(4);
        for (long main = 1; main <= 30_000; main++) {
            hot.put(history, Revision.pack(main, 0), row(main, 1 + random.nextInt(8_000)));
            written.set(main);
            if (main % 1_009 == 0) {
                hot.dropContent();
            }
        }
        done.set(true);
        reader.join();

        assertThat(wrong.get()).isNull();
        assertThat(found.get()).isPositive();
    }

    private @Nullable KeyValue find(KeyHistory where, long main, boolean value) {
        RowCache.Scratch scratch = new RowCache.Scratch();
        long packed = Revision.pack(main, 0);
        return hot.find(where, packed, value, scratch) ? scratch.toKeyValue(KEY, packed) : null;
    }

    private static KeyValue row(long main, int bytes) {
        byte[] value = new byte[bytes];
        Arrays.fill(value, (byte) main);
        return new KeyValue(KEY, Bytes.wrap(value), main - 1, main, main + 1, main + 2);
    }
}
