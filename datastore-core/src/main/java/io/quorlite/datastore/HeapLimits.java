package io.quorlite.datastore;

/**
 * The limits that follow from a member's maximum heap. {@code docs/limits.md} lists them.
 *
 * @param heapBytes the JVM's maximum heap
 */
public record HeapLimits(long heapBytes) {
    /** An idle node's live data, and the space that the collector needs. */
    private static final long BASE_BYTES = 24L << 20;

    /** The heap that a recommendation adds for a survivor space, which the JVM does not count, and the unit to which it rounds. */
    private static final long STEP_BYTES = 32L << 20;

    /** Deleting all keys takes about as much heap again as their index, so the index must stay below half. */
    private static final int INDEX_PERCENT = 40;

    private static final int LOADABLE_INDEX_PERCENT = 50;
    private static final int WARNING_INDEX_PERCENT = 32;
    private static final int RESULT_PERCENT = 25;

    public static HeapLimits ofThisProcess() {
        return new HeapLimits(Runtime.getRuntime().maxMemory());
    }

    /** Returns the heap that is left for data and requests. */
    public long usableBytes() {
        return Math.max(heapBytes - BASE_BYTES, heapBytes / 4);
    }

    /** Returns the size of the key index from which writes that grow it are rejected. */
    public long indexBytes() {
        return percent(INDEX_PERCENT);
    }

    /** Returns the size of the key index from which the member warns. */
    public long indexWarningBytes() {
        return percent(WARNING_INDEX_PERCENT);
    }

    /** Returns the largest key index that a restore may load. It exceeds {@link #indexBytes}, so that a full store's backup fits. */
    public long loadableIndexBytes() {
        return percent(LOADABLE_INDEX_PERCENT);
    }

    /** Returns the heap for the results of concurrent reads, and again for the results of one log entry. */
    public long resultBytes() {
        return percent(RESULT_PERCENT);
    }

    private long percent(int percent) {
        return usableBytes() / 100 * percent;
    }

    /** Returns a heap size in the JVM's notation, such as {@code 256m}, that holds a key index of {@code indexBytes} without a warning. */
    public static String heapFor(long indexBytes) {
        long bytes = indexBytes / WARNING_INDEX_PERCENT * 100 + BASE_BYTES;
        return ((bytes / STEP_BYTES + 2) * STEP_BYTES >> 20) + "m";
    }
}
