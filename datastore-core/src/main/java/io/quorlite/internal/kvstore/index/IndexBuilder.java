package io.quorlite.internal.kvstore.index;

import io.quorlite.internal.mvcc.KeyState;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a key index from versions that arrive in revision order, as in a scan of the history. The index has no readers
 * until it is built, so chunks are filled in place. Single use, not thread-safe.
 */
public final class IndexBuilder {
    /**
     * The chunks (sorted groups of adjacent keys) built so far, in key order. None is empty, except the first one
     * before any key is added.
     */
    private final List<MutableChunk> chunks = new ArrayList<>(List.of(new MutableChunk()));

    /** Adds a version and returns the metadata of the key's previous version, or null if the key did not exist. */
    public @Nullable KeyState append(Bytes key, long packed, boolean tombstone, long createRevision, long version) {
        int number = chunkOf(key);
        MutableChunk chunk = chunks.get(number);
        int at = chunk.search(key);
        if (at < 0) {
            KeyHistory created = new KeyHistory();
            created.append(packed, tombstone, createRevision, version);
            insert(number, -at - 1, key, created, packed);
            return null;
        }
        KeyHistory history = chunk.histories[at];
        KeyState before = history.latest();
        if ((before == null) != tombstone) {
            chunk.aliveSince = packed; // the key was created or deleted
        }
        history.append(packed, tombstone, createRevision, version);
        return before;
    }

    private void insert(int number, int at, Bytes key, KeyHistory history, long packed) {
        MutableChunk chunk = chunks.get(number);
        if (chunk.size < KeyChunk.KEYS_MAX) {
            chunk.insert(at, key, history, packed);
            return;
        }
        // Split the full chunk in half. If the key is greater than all others, start a new chunk instead, so that keys
        // added in ascending order produce full chunks.
        int half = number == chunks.size() - 1 && at == chunk.size ? chunk.size : chunk.size / 2;
        MutableChunk high = chunk.cut(half);
        chunks.add(number + 1, high);
        if (at < half) {
            chunk.insert(at, key, history, packed);
        } else {
            high.insert(at - half, key, history, packed);
        }
    }

    /** Returns the index of the last chunk that starts at or before {@code key}, or 0 if there is none. */
    private int chunkOf(Bytes key) {
        int low = 0;
        int high = chunks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (chunks.get(middle).keys[0].compareTo(key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns the finished index. Nothing may be added afterwards. */
    public KeyIndex build() {
        return new KeyIndex(chunks.stream().map(MutableChunk::chunk).toList());
    }

    /** A {@link KeyChunk} under construction. */
    private static final class MutableChunk {
        private final Bytes[] keys = new Bytes[KeyChunk.KEYS_MAX];
        private final KeyHistory[] histories = new KeyHistory[KeyChunk.KEYS_MAX];
        private int size;
        private long aliveSince;

        /** Searches for {@code key}, with the result convention of {@link Arrays#binarySearch(Object[], Object)}. */
        int search(Bytes key) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                int order = keys[middle].compareTo(key);
                if (order == 0) {
                    return middle;
                }
                if (order < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return -low - 1;
        }

        void insert(int at, Bytes key, KeyHistory history, long packed) {
            System.arraycopy(keys, at, keys, at + 1, size - at);
            System.arraycopy(histories, at, histories, at + 1, size - at);
            keys[at] = key;
            histories[at] = history;
            size++;
            aliveSince = packed;
        }

        /** Moves the keys from position {@code from} onward into a new chunk, and returns that chunk. */
        MutableChunk cut(int from) {
            MutableChunk rest = new MutableChunk();
            rest.size = size - from;
            rest.aliveSince = aliveSince;
            System.arraycopy(keys, from, rest.keys, 0, rest.size);
            System.arraycopy(histories, from, rest.histories, 0, rest.size);
            size = from;
            return rest;
        }

        KeyChunk chunk() {
            return KeyChunk.of(Arrays.copyOf(keys, size), Arrays.copyOf(histories, size), aliveSince);
        }
    }
}
