package io.quorlite.datastore;

import io.quorlite.internal.memory.HeapLimits;

/**
 * The heap usage of a member's in-memory key index, including its lease table.
 *
 * @param usedBytes an estimate from the number and length of the keys and the number of their versions
 * @param heapBytes the member's maximum heap, from which {@code HeapLimits} derives the index's limit
 */
public record IndexMemory(long usedBytes, long heapBytes) {
    /**
     * Returns the size limit of the key index, in bytes. At the limit, the member rejects writes that grow the index.
     */
    public long limitBytes() {
        return new HeapLimits(heapBytes).indexBytes();
    }

    public boolean isNearLimit() {
        return usedBytes >= new HeapLimits(heapBytes).indexWarningBytes();
    }
}
