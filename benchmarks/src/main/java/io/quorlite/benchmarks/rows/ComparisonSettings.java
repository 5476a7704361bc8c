package io.quorlite.benchmarks.rows;

import java.util.List;

/**
 * The settings of a comparison.
 *
 * @param words selects the rows whose names contain any of these strings
 * @param seconds the duration of one repetition
 * @param warmUpSeconds the maximum warm-up time before the first row
 * @param minutes the duration of light load before the "ordinary day" rows are measured
 * @param large whether to include the scenarios with a million keys
 */
public record ComparisonSettings(
        int nodes,
        List<String> words,
        int pairs,
        double seconds,
        double warmUpSeconds,
        int keys,
        double minutes,
        boolean large) {
    static final int LIFECYCLE_KEYS = 100_000;
    static final int LARGE_KEYS = 1_000_000;

    /**
     * Returns the maximum warm-up time per row. The general warm-up uses only puts, so other code paths are still cold.
     */
    double rowWarmUpSeconds() {
        return warmUpSeconds / 6;
    }

    boolean wants(String name) {
        return words.stream().anyMatch(name::contains);
    }

    String suffix() {
        return nodes == 1 ? "" : ", " + nodes + " nodes";
    }
}
