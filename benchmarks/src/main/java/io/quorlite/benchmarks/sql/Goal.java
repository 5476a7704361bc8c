package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.rows.Row;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * A performance target for the median result of one SQL benchmark.
 *
 * @param text the target as shown in the table
 * @param surplus the margin by which a result exceeds the target; negative if missed, NaN if not measured
 */
record Goal(String text, ToDoubleFunction<SqlRow> surplus) {
    /** Returns a performance target: Quorlite's rate must be at least {@code ratio} times that of {@code other}. */
    static Goal times(double ratio, SystemUnderTest other) {
        return new Goal(
                String.format(Locale.ROOT, "≥ %.2g × %s", ratio, other.title()),
                row -> Row.medianOf(row.ratios(other)) - ratio);
    }

    /**
     * Returns the target of a workload that must not get slower: its ratio to {@code other} may be at most 20 % below
     * {@code baseline}, the ratio that release 0.3 reached.
     */
    static Goal keeps(double baseline, SystemUnderTest other) {
        return new Goal(
                String.format(Locale.ROOT, "≥ 80 %% of %.2f × %s", baseline, other.title()),
                row -> Row.medianOf(row.ratios(other)) - 0.8 * baseline);
    }

    String verdict(SqlRow row) {
        double seen = surplus.applyAsDouble(row);
        return text + (Double.isNaN(seen) ? ": not measured" : seen >= 0 ? ": met" : ": **missed**");
    }
}
