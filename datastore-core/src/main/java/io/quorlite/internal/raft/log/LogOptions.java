package io.quorlite.internal.raft.log;

/**
 * The size settings of the log.
 *
 * @param segmentBytes a new segment starts when the next record would exceed this size; a single larger record makes a
 *     larger file
 * @param preallocateBytes how far the active segment is filled with zeros beyond its last record, after small appends
 * @param cacheEntriesMax the maximum number of newest entries cached in memory
 * @param cacheBytesMax the maximum total size of the cached entries' data; the newest entry is cached regardless of its
 *     size
 * @param unverifiedIndexMax the last index that the log may leave unread when it opens after a clean shutdown; 0
 *     verifies every record
 */
public record LogOptions(
        int segmentBytes, int preallocateBytes, int cacheEntriesMax, long cacheBytesMax, long unverifiedIndexMax) {
    /**
     * The highest allowed segment size setting. It keeps a segment file below 2 GiB even after a record of maximum size
     * is appended.
     */
    private static final int SEGMENT_BYTES_MAX = 1 << 30;

    /**
     * The default settings. The entry cache is only 1 MiB, because under load a larger one would get its entries
     * promoted to the heap's old generation. Followers that lag further are served from the operating system's page
     * cache.
     */
    public static final LogOptions DEFAULT = new LogOptions(64 << 20, 4 << 20, 4096, 1 << 20);

    public LogOptions {
        if (segmentBytes < 1024 || segmentBytes > SEGMENT_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "segmentBytes must be 1024 to " + SEGMENT_BYTES_MAX + ": " + segmentBytes);
        }
        if (preallocateBytes < 0 || cacheEntriesMax < 1 || cacheBytesMax < 0) {
            throw new IllegalArgumentException("invalid Raft log options: preallocateBytes " + preallocateBytes
                    + ", cacheEntriesMax " + cacheEntriesMax + ", cacheBytesMax " + cacheBytesMax);
        }
    }

    public LogOptions(int segmentBytes, int preallocateBytes, int cacheEntriesMax, long cacheBytesMax) {
        this(segmentBytes, preallocateBytes, cacheEntriesMax, cacheBytesMax, 0);
    }

    public LogOptions withSegmentBytes(int bytes) {
        return new LogOptions(bytes, preallocateBytes, cacheEntriesMax, cacheBytesMax, unverifiedIndexMax);
    }

    public LogOptions withUnverifiedIndexMax(long index) {
        return new LogOptions(segmentBytes, preallocateBytes, cacheEntriesMax, cacheBytesMax, index);
    }
}
