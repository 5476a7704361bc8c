package io.quorlite.benchmarks.rows;

import java.util.List;

/**
 * The settings of the benchmark that compares Quorlite with etcd.
 *
 * @param words selects the result rows whose names contain any of these strings
 * @param seconds the duration of one repetition
 * @param warmUpSeconds the maximum warm-up time before the first measurement
 * @param minutes how long {@link LightLoad} runs its light load before it measures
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
     * Returns the maximum warm-up time before each workload is measured. The general warm-up uses only puts, so other
     * code paths are still cold.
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
