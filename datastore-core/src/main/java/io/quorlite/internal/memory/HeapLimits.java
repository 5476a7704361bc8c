package io.quorlite.internal.memory;

import io.quorlite.common.internal.HeapBudget;

/**
 * The limits that follow from a member's maximum heap. {@code docs/reference/limits.md} lists them.
 *
 * @param heapBytes the JVM's maximum heap, or the application's {@link HeapBudget}
 */
public record HeapLimits(long heapBytes) {
    /**
     * The heap reserved as a baseline: the live objects of an idle member, plus the space that the garbage collector
     * needs.
     */
    private static final long BASE_BYTES = 24L << 20;

    /**
     * The unit, in bytes, to which a recommended heap size is rounded up. The recommendation includes one extra unit,
     * because {@link Runtime#maxMemory} reports the heap without one of the garbage collector's survivor spaces.
     */
    private static final long STEP_BYTES = 32L << 20;

    /**
     * The percentage of the usable heap that the in-memory key index may occupy. It is below half, because deleting all
     * keys temporarily needs about as much heap again as their index.
     */
    private static final int INDEX_PERCENT = 40;

    private static final int LOADABLE_INDEX_PERCENT = 50;
    private static final int WARNING_INDEX_PERCENT = 32;
    private static final int RESULT_PERCENT = 25;

    /**
     * The heap that a request needs on its way into the log, as a multiple of the request's size. Includes a margin for
     * other requests.
     */
    private static final int HEAP_PER_REQUEST_BYTE = 24;

    private static final long REQUEST_BYTES_MIN = 10L << 20;
    private static final long REQUEST_BYTES_MAX = 32L << 20;

    public static HeapLimits ofThisProcess() {
        return new HeapLimits(HeapBudget.bytes());
    }

    /**
     * Returns the bytes of heap available for data and requests: the maximum heap minus a fixed baseline for the idle
     * member, but at least a quarter of the heap.
     */
    public long usableBytes() {
        return Math.max(heapBytes - BASE_BYTES, heapBytes / 4);
    }

    /**
     * Returns the size limit of the in-memory key index, in bytes. At the limit, writes that grow the index are
     * rejected.
     */
    public long indexBytes() {
        return percent(INDEX_PERCENT);
    }

    /** Returns the size of the in-memory key index, in bytes, at which the member logs a warning. */
    public long indexWarningBytes() {
        return percent(WARNING_INDEX_PERCENT);
    }

    /**
     * Returns the size in bytes of the largest in-memory key index that restoring a backup may build. It exceeds
     * {@link #indexBytes}, so that a backup of a store at that limit can be restored.
     */
    public long loadableIndexBytes() {
        return percent(LOADABLE_INDEX_PERCENT);
    }

    /**
     * Returns the heap limit for request results, in bytes. All concurrent reads share one allowance of this size. The
     * results of writes share a second allowance of the same size until they are encoded.
     */
    public long resultBytes() {
        return percent(RESULT_PERCENT);
    }

    /** Returns the highest limit on the size of a write request that this heap supports, in bytes. */
    public int requestBytes() {
        return (int) Math.max(REQUEST_BYTES_MIN, Math.min(heapBytes / HEAP_PER_REQUEST_BYTE, REQUEST_BYTES_MAX));
    }

    private long percent(int percent) {
        return usableBytes() / 100 * percent;
    }

    /**
     * Returns a heap size in the JVM's notation, such as {@code 256m}, that holds a key index of {@code indexBytes}
     * without a warning.
     */
    public static String heapFor(long indexBytes) {
        long bytes = indexBytes / WARNING_INDEX_PERCENT * 100 + BASE_BYTES;
        return ((bytes / STEP_BYTES + 2) * STEP_BYTES >> 20) + "m";
    }
}
