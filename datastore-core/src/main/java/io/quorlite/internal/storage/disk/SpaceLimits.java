package io.quorlite.internal.storage.disk;

import io.quorlite.datastore.internal.DiskStatus.Room;

/**
 * The free-space thresholds at which a member warns, rejects writes that grow the data, and shrinks its reserve file (a
 * placeholder that only occupies disk space). Does no I/O.
 *
 * <p>A failed disk write stops the member, so it must be prevented. Growth stops while there is still space for
 * deletions, compaction and cluster metadata. If other processes use up that space, the reserve file is shrunk. Space
 * released that way does not count as free, so releasing it does not change which writes are accepted.
 *
 * @param growthBytes below this free space, only requests that free space are accepted
 * @param scarceBytes below this free space, the member logs a warning
 * @param reserveBytes the full size of the reserve file
 */
record SpaceLimits(long growthBytes, long scarceBytes, long reserveBytes) {
    /**
     * The upper limit of {@code growthBytes}, the free space below which writes that grow the data are rejected. It
     * suffices for in-flight writes, the start of a new log segment, and a short WAL.
     */
    private static final long GROWTH_BYTES_MAX = 64L << 20;

    private static final long GROWTH_BYTES_MIN = 8L << 20;
    private static final int GROWTH_SHARE = 16;
    private static final long SCARCE_BYTES_MAX = 2L << 30;
    private static final int SCARCE_SHARE = 10;

    static SpaceLimits of(long totalBytes) {
        long least = Math.min(GROWTH_BYTES_MIN, totalBytes / 4);
        long growth = Math.max(least, Math.min(GROWTH_BYTES_MAX, totalBytes / GROWTH_SHARE));
        long scarce = Math.max(2 * growth, Math.min(SCARCE_BYTES_MAX, totalBytes / SCARCE_SHARE));
        return new SpaceLimits(growth, scarce, totalBytes == Long.MAX_VALUE ? 0 : growth / 2);
    }

    /**
     * Returns the size to which a running member shrinks its reserve file (a placeholder that only occupies disk space)
     * when the disk is full. The rest of the file is kept so that it can be released to make space for the member's
     * next start.
     */
    long startBytes() {
        return reserveBytes / 4;
    }

    /**
     * Returns the free disk space below which the member frees space by shrinking its reserve file (a placeholder that
     * only occupies disk space) to {@link #startBytes()}.
     */
    long releaseReserveBytes() {
        return reserveBytes / 2;
    }

    /**
     * Returns the free disk space below which all writes are rejected. This threshold applies only after the reserve
     * file (a placeholder that only occupies disk space) has been shrunk.
     */
    long stopAllWritesBytes() {
        return reserveBytes / 8;
    }

    /**
     * Returns the free-space level. Leaving a level takes 25% more free space than its threshold, so that the level
     * does not flap with every write.
     *
     * @param before the previous level
     * @param freeBytes the free space on the disk
     * @param reservedBytes the current size of the reserve file
     */
    Room level(Room before, long freeBytes, long reservedBytes) {
        if (reservedBytes <= startBytes() && isBelow(stopAllWritesBytes(), freeBytes, before == Room.NONE)) {
            return Room.NONE;
        }
        long usableBytes = freeBytes - Math.max(0, reserveBytes - reservedBytes);
        if (isBelow(growthBytes, usableBytes, before.compareTo(Room.FULL) >= 0)) {
            return Room.FULL;
        }
        return isBelow(scarceBytes, usableBytes, before != Room.ENOUGH) ? Room.SCARCE : Room.ENOUGH;
    }

    private static boolean isBelow(long limit, long bytes, boolean already) {
        return bytes < (already ? limit + limit / 4 : limit);
    }
}
