package io.quorlite.benchmarks.soak;

import java.util.ArrayList;
import java.util.List;

/**
 * The times of restarts, kills, compactions and backups in a soak test. Each hour a different node is killed. A rolling
 * restart precedes the kill only in the first hour and every third hour after it, so that processes live long enough to
 * show leaks. A run shorter than an hour compresses one hour's schedule. Does no I/O.
 *
 * @param seconds the duration of the run
 */
record Schedule(double seconds) {
    private static final double HOUR = 3600;
    private static final int ROUNDS_EVERY_HOURS = 3;
    private static final double RESTARTS_AFTER = 1 / 6.0;
    private static final double KILL_AFTER = 1 / 3.0;
    private static final double COMPACTIONS = 12;
    private static final double BACKUPS = 6;
    private static final double SAMPLES = 720;

    /**
     * A scheduled restart or kill.
     *
     * @param node the node's 0-based index
     */
    record Step(double atSeconds, int node, boolean kill) {}

    List<Step> steps(int nodes) {
        List<Step> steps = new ArrayList<>();
        for (int hour = 0; hour * HOUR < seconds; hour++) {
            double start = hour * HOUR;
            for (int node = 0; node < nodes && hour % ROUNDS_EVERY_HOURS == 0; node++) {
                steps.add(new Step(start + RESTARTS_AFTER * unit(), node, false));
            }
            steps.add(new Step(start + KILL_AFTER * unit(), hour % nodes, true));
        }
        steps.removeIf(step -> step.atSeconds >= seconds);
        return steps;
    }

    /** Returns the schedule's period in seconds: one hour, or the run's duration if that is shorter. */
    private double unit() {
        return Math.min(HOUR, seconds);
    }

    /**
     * Returns the interval between compactions, in seconds. In a run of an hour or more it is five minutes, as in
     * kube-apiserver; a shorter run scales it down.
     */
    long compactionSeconds() {
        return Math.max(10, Math.round(unit() / COMPACTIONS));
    }

    /**
     * Returns the TTL of the simulated Kubernetes Event objects, in seconds. Kubernetes uses one hour; this is shorter
     * so that a one-hour run reaches a steady state.
     */
    long eventSeconds() {
        return compactionSeconds();
    }

    long backupSeconds() {
        return Math.max(10, Math.round(unit() / BACKUPS));
    }

    double sampleSeconds() {
        return Math.max(1, unit() / SAMPLES);
    }
}
