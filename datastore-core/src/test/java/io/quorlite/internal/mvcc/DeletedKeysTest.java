package io.quorlite.internal.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeletedKeysTest {
    private static final int KEYS = 12;

    /**
     * One write of a transaction.
     *
     * @param deletes true if it deletes {@code keys}; false if it puts that single key
     */
    private record Write(KeyRange keys, boolean deletes) {}

    /** Compares with a naive backward search for the last write that affects the key. */
    @Test
    void containsKeyOnlyIfItsLastWriteWasDeletion() {
        for (long seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            DeletedKeys deleted = new DeletedKeys();
            List<Write> writes = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                if (random.nextInt(3) == 0) {
                    KeyRange range = range(random);
                    deleted.delete(range);
                    writes.add(new Write(range, true));
                } else {
                    Bytes key = key(random.nextInt(KEYS));
                    deleted.put(key);
                    writes.add(new Write(KeyRange.single(key), false));
                }
                for (int key = 0; key < KEYS; key++) {
                    assertThat(deleted.contains(key(key)))
                            .as("seed %d, key %d after %s", seed, key, writes)
                            .isEqualTo(lastIsADeletion(writes, key(key)));
                }
            }
        }
    }

    private static boolean lastIsADeletion(List<Write> writes, Bytes key) {
        for (int i = writes.size() - 1; i >= 0; i--) {
            if (writes.get(i).keys().contains(key)) {
                return writes.get(i).deletes();
            }
        }
        return false;
    }

    private static KeyRange range(Random random) {
        Bytes from = key(random.nextInt(KEYS));
        return switch (random.nextInt(6)) {
            case 0 -> KeyRange.fromKey(from);
            case 1, 2 -> KeyRange.single(from);
            default -> KeyRange.between(from, key(random.nextInt(KEYS)));
        };
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) ('a' + number)});
    }
}
