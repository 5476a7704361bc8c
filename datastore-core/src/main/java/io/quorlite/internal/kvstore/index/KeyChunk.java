package io.quorlite.internal.kvstore.index;

import io.quorlite.mvcc.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A leaf of the {@link KeyIndex}: a sorted group of adjacent keys, each with its versions. Immutable except for the
 * {@link KeyHistory} objects and {@code space}; any other change creates a new chunk.
 *
 * <p>{@code alive} is the number of keys in the chunk that are not deleted. {@code aliveSince} is the packed revision
 * at which a key in this chunk was last created or deleted. At that revision or any later one exactly {@code alive}
 * keys exist, so a count need not check each key.
 *
 * <p>{@code space} is the total storage usage (keys, versions and bytes) of the chunk's keys. {@link KeyIndex} updates
 * that counter for each version that it adds or drops, and a changed copy of a chunk inherits the counter.
 */
record KeyChunk(Bytes[] keys, KeyHistory[] histories, int alive, long aliveSince, SpaceCounter space) {
    static final int KEYS_MAX = 128;

    static KeyChunk empty() {
        return of(new Bytes[0], new KeyHistory[0], 0);
    }

    static KeyChunk of(Bytes[] keys, KeyHistory[] histories, long aliveSince) {
        SpaceUsage sum = sum(histories, 0, histories.length);
        return new KeyChunk(keys, histories, (int) sum.keys(), aliveSince, new SpaceCounter(sum));
    }

    int size() {
        return keys.length;
    }

    boolean isFull() {
        return keys.length >= KEYS_MAX;
    }

    /** Searches for {@code key}, with the result convention of {@link Arrays#binarySearch(Object[], Object)}. */
    int search(Bytes key) {
        return Arrays.binarySearch(keys, key);
    }

    @Nullable KeyHistory history(Bytes key) {
        int at = search(key);
        return at < 0 ? null : histories[at];
    }

    /** Returns the position of the first key at or after {@code key}. */
    int ceiling(Bytes key) {
        int at = search(key);
        return at < 0 ? -at - 1 : at;
    }

    /**
     * Returns a copy of this chunk with a new key inserted at position {@code at}.
     *
     * @param history the key's versions; holds only the first version
     * @param packed that version's main and sub revision, packed into one number
     */
    KeyChunk with(int at, Bytes key, KeyHistory history, boolean exists, long packed) {
        int n = keys.length;
        Bytes[] moreKeys = Arrays.copyOf(keys, n + 1);
        KeyHistory[] moreHistories = Arrays.copyOf(histories, n + 1);
        System.arraycopy(keys, at, moreKeys, at + 1, n - at);
        System.arraycopy(histories, at, moreHistories, at + 1, n - at);
        moreKeys[at] = key;
        moreHistories[at] = history;
        return exists
                ? new KeyChunk(moreKeys, moreHistories, alive + 1, packed, space)
                : new KeyChunk(moreKeys, moreHistories, alive, aliveSince, space);
    }

    /**
     * Returns a copy of this chunk with an updated count of live keys, after one of its keys was recreated or deleted.
     *
     * @param exists true if the key was recreated, false if it was deleted
     * @param packed the change's main and sub revision, packed into one number
     */
    KeyChunk changed(boolean exists, long packed) {
        return new KeyChunk(keys, histories, alive + (exists ? 1 : -1), packed, space);
    }

    /** Returns a chunk with the keys from position {@code from} (inclusive) to {@code to} (exclusive). */
    KeyChunk part(int from, int to) {
        return of(Arrays.copyOfRange(keys, from, to), Arrays.copyOfRange(histories, from, to), aliveSince);
    }

    /** Returns the concatenation of this chunk and {@code next}, whose keys must come after this chunk's. */
    KeyChunk concat(KeyChunk next) {
        Bytes[] bothKeys = Arrays.copyOf(keys, size() + next.size());
        KeyHistory[] bothHistories = Arrays.copyOf(histories, size() + next.size());
        System.arraycopy(next.keys, 0, bothKeys, size(), next.size());
        System.arraycopy(next.histories, 0, bothHistories, size(), next.size());
        return new KeyChunk(
                bothKeys,
                bothHistories,
                alive + next.alive,
                Math.max(aliveSince, next.aliveSince),
                new SpaceCounter(space.get().plus(next.space.get())));
    }

    /**
     * Drops the versions that a compaction supersedes. Returns this chunk, or a copy without the keys that have no
     * version left.
     */
    KeyChunk compacted(long compacted, DroppedVersions dropped) {
        Bytes[] keptKeys = keys;
        KeyHistory[] keptHistories = histories;
        int kept = 0;
        for (int i = 0; i < keys.length; i++) {
            Bytes key = keys[i];
            boolean stays = histories[i].compact(compacted, (packed, bytes) -> dropped.accept(key, packed, bytes));
            if (!stays && keptKeys == keys) {
                keptKeys = keys.clone();
                keptHistories = histories.clone();
            }
            if (stays) {
                keptKeys[kept] = keys[i];
                keptHistories[kept++] = histories[i];
            }
        }
        return kept == keys.length
                ? this
                : new KeyChunk(
                        Arrays.copyOf(keptKeys, kept), Arrays.copyOf(keptHistories, kept), alive, aliveSince, space);
    }

    /**
     * Counts the keys in positions {@code from} (inclusive) to {@code to} (exclusive) that exist at the revision
     * {@code limit} (main and sub revision, packed into one number).
     */
    int alive(int from, int to, long limit) {
        if (from == 0 && to == keys.length && aliveSince <= limit) {
            return alive;
        }
        int count = 0;
        for (int i = from; i < to; i++) {
            if (histories[i].floor(limit) > 0) {
                count++;
            }
        }
        return count;
    }

    /** Returns the storage usage of the keys in positions {@code from} (inclusive) to {@code to} (exclusive). */
    SpaceUsage spaceOf(int from, int to) {
        return from == 0 && to == keys.length ? space.get() : sum(histories, from, to);
    }

    private static SpaceUsage sum(KeyHistory[] histories, int from, int to) {
        SpaceUsage sum = SpaceUsage.NONE;
        for (int i = from; i < to; i++) {
            sum = sum.plus(histories[i].space());
        }
        return sum;
    }

    /** A callback for each version that a compaction drops. */
    @FunctionalInterface
    interface DroppedVersions {
        void accept(Bytes key, long packed, int bytes);
    }
}
