package io.quorlite.internal.kvstore.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.testing.Seeds;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeySortTest {
    /** Few byte values, so that keys tie for several rounds; with zero, which also pads, and both sides of the sign. */
    private static final byte[] ALPHABET = {0, (byte) 0x80, (byte) 0xff, 0x7f};

    @Test
    void ordersKeysAsUnsignedBytesWithPrefixesFirst() {
        for (long seed : Seeds.take(200)) {
            Random random = new Random(seed);
            int letters = 1 + random.nextInt(ALPHABET.length);
            assertSorts(Stream.generate(() -> key(random, letters))
                    .limit(random.nextInt(2_000))
                    .distinct()
                    .toArray(Bytes[]::new));
        }
    }

    @Test
    void ordersNoKeyOneKeyAndLongKeysThatArePrefixesOfEachOther() {
        assertSorts();
        assertSorts(Bytes.utf8("a"));
        assertSorts(IntStream.range(0, 500)
                .mapToObj(i -> Bytes.wrap(new byte[5 * (500 - i)]))
                .toArray(Bytes[]::new));
    }

    private static Bytes key(Random random, int letters) {
        byte[] key = new byte[random.nextInt(20)];
        for (int i = 0; i < key.length; i++) {
            key[i] = ALPHABET[random.nextInt(letters)];
        }
        return Bytes.wrap(key);
    }

    private static void assertSorts(Bytes... keys) {
        assertThat(Arrays.stream(KeySort.order(keys, keys.length))
                        .mapToObj(at -> keys[at])
                        .toList())
                .isEqualTo(Arrays.stream(keys).sorted().toList());
    }
}
