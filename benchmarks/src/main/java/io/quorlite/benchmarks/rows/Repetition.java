package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.LoadResult;

/**
 * The result of one timed run of a benchmark on one system, such as Quorlite or etcd. Values that were not measured are
 * {@link Double#NaN}.
 *
 * @param value the main result, in the measurement's {@link Unit}
 * @param cpuMicros the servers' CPU time per operation, row or event
 * @param peakMegabytes the peak resident memory during the repetition, summed over all members
 */
public record Repetition(
        double value, double p50Millis, double p99Millis, double cpuMicros, double peakMegabytes, long errors) {
    public static final double BYTES_PER_MEGABYTE = 1 << 20;

    /** Creates a result from the client's measurements only; the servers' CPU time and memory are NaN. */
    public static Repetition of(LoadResult seen) {
        return new Repetition(
                seen.value(),
                seen.latency().getValueAtPercentile(50) / 1e3,
                seen.latency().getValueAtPercentile(99) / 1e3,
                Double.NaN,
                Double.NaN,
                seen.errors());
    }

    /** Creates a result that has only its main value. */
    public static Repetition of(double value) {
        return new Repetition(value, Double.NaN, Double.NaN, Double.NaN, Double.NaN, 0);
    }
}
