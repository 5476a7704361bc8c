package io.quorlite.benchmarks.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorlite.etcd.proto.rpc.PutRequest;
import java.nio.charset.StandardCharsets;
import java.util.Random;

/**
 * Puts to a fixed set of keys. Keys are visited with a stride coprime to their count, so N consecutive puts write each
 * of N keys once.
 */
public final class Puts implements LoadOperation {
    static final String PREFIX = "/bench/";
    private static final byte[] PREFIX_BYTES = PREFIX.getBytes(StandardCharsets.US_ASCII);
    private static final int DIGITS = 8;
    private static final int DISTINCT_BYTES = 32 << 20;
    private static final long STRIDE = 7919;

    private final ClusterConnections target;
    private final int keys;
    private final ByteString values; // each put takes the next value, and starts again after the last
    private final int valueBytes;

    public Puts(ClusterConnections target, int keys, int valueBytes) {
        this(target, keys, valueBytes, 1);
    }

    private Puts(ClusterConnections target, int keys, int valueBytes, int distinctValues) {
        this.target = target;
        this.keys = keys;
        this.valueBytes = valueBytes;
        this.values = value(valueBytes * distinctValues);
    }

    /** Returns puts whose random values repeat so rarely that a log of them cannot be compressed. */
    public static Puts withDistinctValues(ClusterConnections target, int keys, int valueBytes) {
        return new Puts(target, keys, valueBytes, DISTINCT_BYTES / valueBytes);
    }

    static ByteString value(int bytes) {
        byte[] random = new byte[bytes];
        new Random(42).nextBytes(random);
        return UnsafeByteOperations.unsafeWrap(random);
    }

    static ByteString key(int number, int keys) {
        byte[] key = new byte[PREFIX_BYTES.length + DIGITS];
        System.arraycopy(PREFIX_BYTES, 0, key, 0, PREFIX_BYTES.length);
        long rest = Math.floorMod(number * STRIDE, keys);
        for (int i = key.length - 1; i >= PREFIX_BYTES.length; i--) {
            key[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return UnsafeByteOperations.unsafeWrap(key);
    }

    @Override
    public void start(int number, Done done) {
        int offset = Math.floorMod(number, Math.max(1, values.size() / Math.max(1, valueBytes))) * valueBytes;
        PutRequest request = PutRequest.newBuilder()
                .setKey(key(number, keys))
                .setValue(values.substring(offset, offset + valueBytes))
                .build();
        target.kv(number).put(request, done.with(response -> 1));
    }
}
