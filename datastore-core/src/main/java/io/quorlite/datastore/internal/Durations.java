package io.quorlite.datastore.internal;

import java.util.List;

/** A latency histogram with fixed bucket bounds. Its counts never decrease. Thread-safe. */
public interface Durations {
    /**
     * Returns the inclusive upper bounds of the buckets, in nanoseconds. One additional bucket counts the durations
     * above the last bound.
     */
    List<Long> boundsNanos();

    /**
     * Returns the number of durations in one bucket: those above the previous bound and at most this bucket's bound.
     * The count is not cumulative.
     *
     * @param bucket from 0 to the number of bounds, inclusive
     */
    long count(int bucket);

    /** Returns the sum of all recorded durations, in nanoseconds. */
    long sumNanos();

    /** Returns the number of recorded durations. */
    default long total() {
        long total = 0;
        for (int bucket = 0; bucket <= boundsNanos().size(); bucket++) {
            total += count(bucket);
        }
        return total;
    }
}
