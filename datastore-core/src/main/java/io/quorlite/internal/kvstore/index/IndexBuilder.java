package io.quorlite.internal.kvstore.index;

import io.quorlite.internal.mvcc.KeyState;
import io.quorlite.mvcc.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Builds a key index from versions that arrive in revision order, as in a scan of the history. Single use, not
 * thread-safe.
 *
 * <p>The builder finds a key's earlier versions in a hash table, and sorts the keys once at the end. Searching a sorted
 * structure for each version would miss the CPU cache at almost every comparison.
 */
public final class IndexBuilder {
    /** The keys per chunk. If the chunks were full, almost every new key after a restart would split one. */
    static final int CHUNK_KEYS = KeyChunk.KEYS_MAX / 4 * 3;

    private static final VarHandle WORD = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;

    /**
     * The seed of the key hash. It is random, so that clients cannot choose keys whose hashes collide. The finished
     * index does not depend on the seed.
     */
    private final long seed = ThreadLocalRandom.current().nextLong();

    // A key's number is its position in these arrays.
    private Bytes[] keys = new Bytes[64];
    private KeyHistory[] histories = new KeyHistory[64];
    private int count;

    /**
     * A hash table of the keys, with linear probing. An empty slot is 0. Any other slot holds a key's hash in its upper
     * 32 bits, and the key's position in {@code keys} plus 1 in its lower 32 bits.
     */
    private long[] slots = new long[128];

    /** Adds a version and returns the metadata of the key's previous version, or null if the key did not exist. */
    public @Nullable KeyState append(
            Bytes key,
            long packed,
            boolean tombstone,
            long createRevision,
            long version,
            boolean leased,
            int valueLength) {
        int bytes = SpaceUsage.bytesOf(key.length(), valueLength);
        int hash = hash(key.unsafeArray());
        int at = hash & (slots.length - 1);
        for (long slot; (slot = slots[at]) != 0; at = (at + 1) & (slots.length - 1)) {
            if ((int) (slot >>> 32) == hash && keys[(int) slot - 1].equals(key)) {
                KeyHistory history = histories[(int) slot - 1];
                KeyState before = history.latest();
                history.append(packed, tombstone, createRevision, version, leased, bytes);
                return before;
            }
        }
        if (count == keys.length) {
            keys = Arrays.copyOf(keys, count + count / 2);
            histories = Arrays.copyOf(histories, keys.length);
        }
        keys[count] = key;
        histories[count] = new KeyHistory();
        histories[count].append(packed, tombstone, createRevision, version, leased, bytes);
        slots[at] = (long) hash << 32 | ++count;
        if (count > slots.length / 4 * 3) {
            growTable();
        }
        return null;
    }

    private void growTable() {
        long[] larger = new long[2 * slots.length];
        for (long slot : slots) {
            if (slot != 0) {
                int at = (int) (slot >>> 32) & (larger.length - 1);
                while (larger[at] != 0) {
                    at = (at + 1) & (larger.length - 1);
                }
                larger[at] = slot;
            }
        }
        slots = larger;
    }

    private int hash(byte[] key) {
        long hash = mix(seed + key.length);
        int at = 0;
        for (; at + Long.BYTES <= key.length; at += Long.BYTES) {
            hash = mix(hash ^ (long) WORD.get(key, at));
        }
        long rest = 0;
        for (; at < key.length; at++) {
            rest = rest << 8 | (key[at] & 0xff);
        }
        return (int) mix(mix(hash ^ rest));
    }

    private static long mix(long bits) {
        return bits * MULTIPLIER ^ Math.multiplyHigh(bits, MULTIPLIER);
    }

    /** Returns the finished index. Nothing may be added afterwards. */
    public KeyIndex build() {
        slots = new long[0]; // frees the hash table's memory for the sort
        int[] order = KeySort.order(keys, count);
        List<KeyChunk> chunks = new ArrayList<>();
        for (int from = 0; from < count; from += CHUNK_KEYS) {
            int size = Math.min(CHUNK_KEYS, count - from);
            Bytes[] chunkKeys = new Bytes[size];
            KeyHistory[] chunkHistories = new KeyHistory[size];
            long aliveSince = 0;
            for (int i = 0; i < size; i++) {
                chunkKeys[i] = keys[order[from + i]];
                chunkHistories[i] = histories[order[from + i]];
                aliveSince = Math.max(aliveSince, chunkHistories[i].createdOrDeletedAt());
            }
            chunks.add(KeyChunk.of(chunkKeys, chunkHistories, aliveSince));
        }
        return new KeyIndex(chunks);
    }
}
