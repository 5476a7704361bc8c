package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.servers.ServerGroup;

/**
 * Detects the end of JIT warm-up by tracking whether the servers' CPU time per item is still falling. A JVM compiles
 * code only after tens of thousands of executions. Not thread-safe.
 */
final class CpuTrend {
    /**
     * If a repetition uses less CPU time per item than this fraction of the previous minimum, the JIT compiler is
     * assumed to be still optimizing.
     */
    private static final double STILL_FALLING = 0.97;

    private final ServerGroup group;
    private final int flatAfter;
    private double minimum = Double.MAX_VALUE;
    private int notLess;

    /**
     * Creates a tracker.
     *
     * @param flatAfter the number of consecutive repetitions without improvement after which the trend counts as flat
     */
    CpuTrend(ServerGroup group, int flatAfter) {
        this.group = group;
        this.flatAfter = flatAfter;
    }

    /** Runs one repetition of a workload, and records the servers' CPU time per operation, row or event. */
    LoadResult repeat(RowWorkload.Repetition repetition, double seconds) throws InterruptedException {
        long before = group.cpuMicros();
        LoadResult seen = repetition.run(seconds);
        double micros = (double) (group.cpuMicros() - before) / Math.max(1, seen.items());
        notLess = micros < minimum * STILL_FALLING ? 0 : notLess + 1;
        minimum = Math.min(minimum, micros);
        return seen;
    }

    boolean flat() {
        return notLess >= flatAfter;
    }

    /** Returns the CPU time per operation, row or event in the cheapest repetition, in microseconds. */
    double minimum() {
        return minimum;
    }
}
