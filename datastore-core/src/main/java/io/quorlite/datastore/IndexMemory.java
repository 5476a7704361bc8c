package io.quorlite.datastore;

/**
 * The heap that a member's key index takes, with its leases.
 *
 * @param usedBytes an estimate from the number and length of the keys and the number of their versions
 * @param heapBytes the member's maximum heap, from which {@link HeapLimits} derives the index's limit
 */
public record IndexMemory(long usedBytes, long heapBytes) {
    /** Returns the size from which the member rejects writes that grow the index. */
    public long limitBytes() {
        return new HeapLimits(heapBytes).indexBytes();
    }

    public boolean isNearLimit() {
        return usedBytes >= new HeapLimits(heapBytes).indexWarningBytes();
    }
}
