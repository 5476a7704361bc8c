package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.Seen;

/**
 * The result of one repetition on one kind of server. Values that were not measured are {@link Double#NaN}.
 *
 * @param value the main result, in the row's unit
 * @param cpuMicros the servers' CPU time per item
 * @param peakMegabytes the peak resident memory during the repetition, summed over all members
 */
public record Sample(
        double value, double p50Millis, double p99Millis, double cpuMicros, double peakMegabytes, long errors) {
    static final double BYTES_PER_MEGABYTE = 1 << 20;

    static Sample of(Seen seen, long cpuMicros, long peakBytes) {
        return new Sample(
                seen.value(),
                seen.latency().getValueAtPercentile(50) / 1e3,
                seen.latency().getValueAtPercentile(99) / 1e3,
                cpuMicros / (double) Math.max(1, seen.items()),
                peakBytes / BYTES_PER_MEGABYTE,
                seen.errors());
    }

    /** Creates a sample whose main result is {@code value} instead of operations per second. */
    static Sample of(double value, Seen seen, long cpuMicros, long peakBytes) {
        return of(seen.with(value, seen.operations()), cpuMicros, peakBytes);
    }

    /** Creates a sample without the servers' CPU time and memory. */
    public static Sample of(Seen seen) {
        return new Sample(
                seen.value(),
                seen.latency().getValueAtPercentile(50) / 1e3,
                seen.latency().getValueAtPercentile(99) / 1e3,
                Double.NaN,
                Double.NaN,
                seen.errors());
    }

    static Sample of(double value) {
        return new Sample(value, Double.NaN, Double.NaN, Double.NaN, Double.NaN, 0);
    }
}
