package io.quorlite.benchmarks.load;

import org.HdrHistogram.Histogram;

/**
 * The result of one load run.
 *
 * @param value the value for the report row; operations per second unless overridden
 * @param operations the number of successful operations
 * @param items the number of rows or events that the operations returned
 * @param latency the latency histogram, in microseconds
 */
public record LoadResult(double value, long operations, long items, long errors, long nanos, Histogram latency) {
    LoadResult(long operations, long items, long errors, long nanos, Histogram latency) {
        this(operations * 1e9 / nanos, operations, items, errors, nanos, latency);
    }

    public double perSecond() {
        return operations * 1e9 / nanos;
    }

    public LoadResult with(double otherValue, long otherItems) {
        return new LoadResult(otherValue, operations, otherItems, errors, nanos, latency);
    }
}
