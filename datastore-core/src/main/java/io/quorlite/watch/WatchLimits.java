package io.quorlite.watch;

/**
 * The bounds of a {@link WatchHub}.
 *
 * @param watchesPerStreamMax watches of one stream; more are rejected
 * @param watchesPerNodeMax watches of all streams; more are rejected
 * @param catchUpRevisionsMax main revisions that one batch of the history carries
 * @param catchUpBytesMax bytes of keys and values that one batch carries, and again as many of versions before; a
 *     single main revision may exceed it
 * @param catchUpWatchersMax watches that share one batch
 * @param catchUpRoundsMax batches that are read at the same time, which is also how many
 *     tasks the executor gets at most
 * @param previousBytesMax bytes of previous versions in one revision; a watch that needs more ends as compacted
 */
public record WatchLimits(
        int watchesPerStreamMax,
        int watchesPerNodeMax,
        int catchUpRevisionsMax,
        long catchUpBytesMax,
        int catchUpWatchersMax,
        int catchUpRoundsMax,
        long previousBytesMax) {
    /** Where the heap allows them. */
    private static final int WATCHES_PER_NODE_MAX = 100_000;

    /** More than a watch takes of the heap, its key and its place among the others included. */
    private static final int WATCH_BYTES = 1 << 10;

    /** What suits this process's heap. */
    public static final WatchLimits DEFAULT = ofHeap(Runtime.getRuntime().maxMemory());

    /**
     * etcd's batch of 1,000 revisions and 512 watches; bytes as many as a request may have, and some; an
     * eighth of the heap for watches.
     */
    static WatchLimits ofHeap(long heapBytes) {
        long watches = Math.min(WATCHES_PER_NODE_MAX, Math.max(1, heapBytes / 8 / WATCH_BYTES));
        return new WatchLimits(10_000, (int) watches, 1_000, 2L << 20, 512, 2, Math.max(1, heapBytes / 8));
    }

    public WatchLimits {
        requirePositive("watchesPerStreamMax", watchesPerStreamMax);
        requirePositive("watchesPerNodeMax", watchesPerNodeMax);
        requirePositive("catchUpRevisionsMax", catchUpRevisionsMax);
        requirePositive("catchUpBytesMax", catchUpBytesMax);
        requirePositive("catchUpWatchersMax", catchUpWatchersMax);
        requirePositive("catchUpRoundsMax", catchUpRoundsMax);
    }

    /** Creates limits that do not restrict previous versions. */
    public WatchLimits(
            int watchesPerStreamMax,
            int watchesPerNodeMax,
            int catchUpRevisionsMax,
            long catchUpBytesMax,
            int catchUpWatchersMax,
            int catchUpRoundsMax) {
        this(
                watchesPerStreamMax,
                watchesPerNodeMax,
                catchUpRevisionsMax,
                catchUpBytesMax,
                catchUpWatchersMax,
                catchUpRoundsMax,
                Long.MAX_VALUE);
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive: " + value);
        }
    }
}
