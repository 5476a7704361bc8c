package io.quorlite.internal.health;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.support.Loggers;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Rejects writes that would grow the in-memory key index beyond its share of the heap. Every member applies every
 * write, so another member's smaller heap must limit this member too. Members report their heap size when their index
 * is nearly full, and the limit is derived from the smallest of those heaps and this member's own. Thread-safe.
 */
public final class IndexQuota {
    public static final long TICK_MILLIS = 1_000;

    private static final Logger log = Loggers.getLogger(IndexQuota.class);

    private final String name;
    private final HeapLimits heap;
    private final LongSupplier usedBytes;
    private final Quota quota;
    private final AtomicLong proposedBytes = new AtomicLong();
    private volatile HeapLimits smallestHeap;
    private boolean warned; // used only by the timer

    IndexQuota(String name, HeapLimits heap, LongSupplier usedBytes) {
        this.name = name;
        this.heap = heap;
        this.smallestHeap = heap;
        this.usedBytes = usedBytes;
        this.quota = new Quota(heap.indexBytes());
    }

    public HeapLimits heap() {
        return heap;
    }

    /**
     * Returns the heap size that this member reports to the cluster, in bytes: its maximum heap if its key index is
     * near the limit, and 0 otherwise.
     */
    long tightHeapBytes() {
        return status().isNearLimit() ? heap.heapBytes() : 0;
    }

    /**
     * Recomputes the key index's size limit from the smaller of this member's heap and {@code otherHeapBytes}.
     *
     * @param otherHeapBytes the smallest heap among the members that report their key index as nearly full, or empty if
     *     no member does
     */
    void limitTo(OptionalLong otherHeapBytes) {
        smallestHeap = new HeapLimits(Math.min(heap.heapBytes(), otherHeapBytes.orElse(Long.MAX_VALUE)));
        quota.set(smallestHeap.indexBytes());
    }

    public IndexMemory status() {
        return new IndexMemory(usedBytes.getAsLong(), heap.heapBytes());
    }

    /**
     * Returns the error for a write that adds up to {@code growth} bytes to the in-memory key index, or null if the
     * write fits.
     *
     * @param fullyCompacted whether the store is compacted up to its newest revision. If so, a write may exceed the
     *     limit, up to {@link HeapLimits#loadableIndexBytes}. Otherwise the store could stay full forever: keys deleted
     *     in the newest revision leave the index only when a later revision is compacted, and creating that revision
     *     takes a write
     */
    public @Nullable DatastoreException errorFor(long growth, boolean fullyCompacted) {
        if (growth == 0) {
            return null;
        }
        long used = usedBytes.getAsLong();
        if (fullyCompacted && used + proposedBytes.get() + growth < smallestHeap.loadableIndexBytes()) {
            return null;
        }
        if (!quota.admits(used, growth)) {
            return new DatastoreException(DatastoreException.Kind.NO_SPACE, advice(used));
        }
        return used + proposedBytes.get() + growth < quota.bytes()
                ? null
                : new DatastoreException(
                        DatastoreException.Kind.OVERLOADED,
                        "the writes in flight may exceed the key index's heap limit; retry");
    }

    /**
     * Reserves {@code growth} bytes of the key index's limit for a write in flight, until {@link #release} releases
     * them.
     */
    public void reserve(long growth) {
        proposedBytes.addAndGet(growth);
    }

    public void release(long growth) {
        proposedBytes.addAndGet(-growth);
    }

    boolean isExhausted() {
        return quota.isExhausted(usedBytes.getAsLong());
    }

    /** Logs a warning when the index comes near its limit. */
    public void tick() {
        IndexMemory now = status();
        if (now.isNearLimit() && !warned) {
            log.warn("{}: {}", name, advice(now.usedBytes()));
        }
        warned = now.isNearLimit();
    }

    private String advice(long used) {
        return "the key index uses " + used + " bytes of the heap, and writes that grow it are rejected at "
                + quota.bytes() + " bytes"
                + (smallestHeap.equals(heap) ? "" : ", the limit of another member with a smaller heap")
                + "; delete keys, compact, write one key and compact again (to free the keys deleted last), or restart"
                + " each member with a heap of " + HeapLimits.heapFor(used) + " or more; " + Quota.COMPACTION_ADVICE;
    }
}
