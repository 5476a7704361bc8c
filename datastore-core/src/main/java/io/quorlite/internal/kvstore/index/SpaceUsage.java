package io.quorlite.internal.kvstore.index;

/**
 * The space that a set of keys takes, including the history that no compaction has removed yet.
 *
 * @param keys the number of live keys
 * @param versions the number of stored versions, including tombstones
 * @param bytes the sum of {@link #bytesOf} over these versions
 */
public record SpaceUsage(long keys, long versions, long bytes) {
    public static final SpaceUsage NONE = new SpaceUsage(0, 0, 0);

    /**
     * The bytes charged for each version of a key in addition to its key and value, for the row's other columns and
     * SQLite's page structure.
     */
    public static final int VERSION_OVERHEAD_BYTES = 64;

    /**
     * Returns the bytes charged for one version of a key: its key, its value and a fixed overhead. A tombstone has an
     * empty value.
     */
    public static int bytesOf(int keyLength, int valueLength) {
        return (int) Math.min(Integer.MAX_VALUE, (long) VERSION_OVERHEAD_BYTES + keyLength + valueLength);
    }

    public SpaceUsage plus(SpaceUsage other) {
        return new SpaceUsage(keys + other.keys, versions + other.versions, bytes + other.bytes);
    }
}
