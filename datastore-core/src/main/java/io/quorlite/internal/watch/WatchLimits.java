package io.quorlite.internal.watch;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;

/**
 * The limits on watches and on their catch-up reads, in which lagging watches read a batch of past events from the
 * history.
 *
 * @param watchesPerStreamMax the maximum number of watches on one stream; more are rejected
 * @param watchesPerNodeMax the maximum number of watches on all streams; more are rejected
 * @param catchUpRevisionsMax the maximum number of main revisions in one catch-up batch
 * @param catchUpBytesMax the limit for key and value bytes in one batch, and separately for the events' {@code prevKv};
 *     a single main revision may exceed it
 * @param catchUpWatchersMax the maximum number of watches that share one batch
 * @param catchUpRoundsMax the maximum number of batches read concurrently, and thus of tasks on the executor
 * @param previousBytesMax the limit for the bytes of {@code prevKv} in one revision; a watch that needs more is ended
 *     as if that revision were compacted
 */
public record WatchLimits(
        int watchesPerStreamMax,
        int watchesPerNodeMax,
        int catchUpRevisionsMax,
        long catchUpBytesMax,
        int catchUpWatchersMax,
        int catchUpRoundsMax,
        long previousBytesMax) {

    /** An upper estimate of the heap used by one watch, including its key and its index entries. */
    private static final int WATCH_BYTES = 1 << 10;

    /** The default limits for this process's maximum heap size. */
    public static final WatchLimits DEFAULT = ofHeap(HeapBudget.bytes());

    /**
     * Returns the default limits for a maximum heap of {@code heapBytes}. As in etcd, one read of past events for
     * lagging watches covers at most 1,000 revisions and 512 watches. Such a read is also limited to 2 MiB, slightly
     * more than the largest write request. All watches together may use an eighth of the heap. The {@code prevKv}
     * values of one revision may use another eighth.
     */
    static WatchLimits ofHeap(long heapBytes) {
        long watches = Math.min(Integer.MAX_VALUE, Math.max(1, heapBytes / 8 / WATCH_BYTES));
        return new WatchLimits((int) watches, (int) watches, 1_000, 2L << 20, 512, 2, Math.max(1, heapBytes / 8));
    }

    /** Returns the number of watches that a watch of {@code keys} counts as: one more for each KiB of its keys. */
    static long weight(KeyRange keys) {
        Bytes end = keys.to();
        return 1 + ((long) keys.from().length() + (end == null ? 0 : end.length())) / WATCH_BYTES;
    }

    public WatchLimits {
        requirePositive("watchesPerStreamMax", watchesPerStreamMax);
        requirePositive("watchesPerNodeMax", watchesPerNodeMax);
        requirePositive("catchUpRevisionsMax", catchUpRevisionsMax);
        requirePositive("catchUpBytesMax", catchUpBytesMax);
        requirePositive("catchUpWatchersMax", catchUpWatchersMax);
        requirePositive("catchUpRoundsMax", catchUpRoundsMax);
    }

    /**
     * Creates limits with an unlimited {@code previousBytesMax}, the memory for the {@code prevKv} values of one
     * revision.
     */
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
