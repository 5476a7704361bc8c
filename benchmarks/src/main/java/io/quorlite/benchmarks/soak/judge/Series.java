package io.quorlite.benchmarks.soak.judge;

import java.util.Arrays;
import java.util.function.DoublePredicate;
import java.util.stream.IntStream;

/** A time series with missing values removed. */
final class Series {
    private final double[] seconds;
    private final double[] values;

    private Series(double[] seconds, double[] values) {
        this.seconds = seconds;
        this.values = values;
    }

    /**
     * Creates a series from the values whose times match {@code when}.
     *
     * @param values the values at the ascending times {@code seconds}; NaN if missing
     */
    static Series of(double[] seconds, double[] values, DoublePredicate when) {
        int[] there = IntStream.range(0, values.length)
                .filter(i -> Double.isFinite(values[i]) && when.test(seconds[i]))
                .toArray();
        return new Series(
                Arrays.stream(there).mapToDouble(i -> seconds[i]).toArray(),
                Arrays.stream(there).mapToDouble(i -> values[i]).toArray());
    }

    int size() {
        return values.length;
    }

    double hours() {
        return values.length == 0 ? 0 : (seconds[seconds.length - 1] - seconds[0]) / 3600;
    }

    /**
     * Splits the series into equal time spans and returns the {@code share} quantile of each; NaN for a span without
     * values.
     */
    double[] split(int spans, double share) {
        double from = seconds[0];
        double length = seconds[seconds.length - 1] - from;
        return IntStream.range(0, spans)
                .mapToDouble(span -> quantile(
                        IntStream.range(0, values.length)
                                .filter(i -> Math.min(spans - 1, (int) ((seconds[i] - from) / length * spans)) == span)
                                .mapToDouble(i -> values[i])
                                .toArray(),
                        share))
                .toArray();
    }

    /**
     * Returns a quantile of the finite values, or NaN if there are none. Does not interpolate, so that a step yields no
     * intermediate level.
     */
    static double quantile(double[] values, double share) {
        double[] sorted =
                Arrays.stream(values).filter(Double::isFinite).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : sorted[(int) (share * (sorted.length - 1))];
    }
}
