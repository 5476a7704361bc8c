package io.quorlite.benchmarks.soak.traffic;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Random;

/** Generates unique values that identify their key and write number. */
final class Values {
    private static final int RANDOM_BYTES = 1 << 16;
    private static final ByteString RANDOM = random();

    private Values() {}

    /**
     * Returns the value for one write.
     *
     * @param bytes the value's approximate size
     */
    static ByteString of(String key, long write, int bytes) {
        ByteString head = ByteString.copyFrom(key + "#" + write + "\n", StandardCharsets.US_ASCII);
        int from = Math.floorMod(write * 31, RANDOM_BYTES - bytes);
        return head.concat(RANDOM.substring(from, from + bytes));
    }

    private static ByteString random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        new Random(1).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
