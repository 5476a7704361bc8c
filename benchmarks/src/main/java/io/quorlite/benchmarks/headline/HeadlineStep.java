package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.headline.StorageLoad.Phase;
import io.quorlite.benchmarks.headline.StorageLoad.PhaseResult;
import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A step of the load that each cluster receives after its start.
 *
 * @param row the name of the step's row in the results table, or null if the step only warms the servers up
 */
record HeadlineStep(@Nullable String row, Phase phase) {
    /** The headline's steps in order. The times in the names count from the start of the first step. */
    static final List<HeadlineStep> SCHEDULE = List.of(
            new HeadlineStep("updates, 64 clients, first 20 s", new Phase("update", 64, 20, 0)),
            new HeadlineStep("updates, 64 clients, seconds 20 to 50", new Phase("update", 64, 30, 0)),
            new HeadlineStep(null, new Phase("update", 64, 40, 0)),
            new HeadlineStep("updates, 64 clients, after 90 s", new Phase("update", 64, 20, 0)),
            new HeadlineStep(null, new Phase("update", 1, 5, 0)),
            new HeadlineStep("updates, 1 client", new Phase("update", 1, 10, 0)),
            new HeadlineStep("100 updates a second", new Phase("update", 4, 15, 100)),
            new HeadlineStep(null, new Phase("get", 64, 25, 0)),
            new HeadlineStep("linearizable gets, 64 clients", new Phase("get", 64, 10, 0)),
            new HeadlineStep(null, new Phase("list", 4, 10, 0)),
            new HeadlineStep("lists of 500, 4 clients", new Phase("list", 4, 5, 0)));

    /** The steps of the kine and edge scenarios. */
    static final List<HeadlineStep> SHORT = afterWarmUp(45);

    /** The steps of the scale scenario, in which creating the keys has already warmed the servers up. */
    static final List<HeadlineStep> SCALE = afterWarmUp(20);

    /** The load of the memory scenario. */
    static final List<HeadlineStep> MEMORY =
            List.of(new HeadlineStep("updates, 64 clients, first 45 s", new Phase("update", 64, 45, 0)));

    /** The steps behind a kube-apiserver. Creates come last, so that both systems list the same number of objects. */
    static final List<HeadlineStep> API_SERVER = List.of(
            new HeadlineStep(null, new Phase("update", 64, 50, 0)),
            new HeadlineStep("updates, 64 clients", new Phase("update", 64, 10, 0)),
            new HeadlineStep(null, new Phase("list", 4, 3, 0)),
            new HeadlineStep("lists of 500, 4 clients", new Phase("list", 4, 7, 0)),
            new HeadlineStep(null, new Phase("create", 64, 5, 0)),
            new HeadlineStep("creates, 64 clients", new Phase("create", 64, 10, 0)));

    private static List<HeadlineStep> afterWarmUp(int seconds) {
        return List.of(
                new HeadlineStep(null, new Phase("update", 64, seconds, 0)),
                new HeadlineStep("updates, 64 clients", new Phase("update", 64, 10, 0)),
                new HeadlineStep("updates, 1 client", new Phase("update", 1, 5, 0)),
                new HeadlineStep(null, new Phase("get", 64, 7, 0)),
                new HeadlineStep("linearizable gets, 64 clients", new Phase("get", 64, 5, 0)),
                new HeadlineStep(null, new Phase("list", 4, 3, 0)),
                new HeadlineStep("lists of 500, 4 clients", new Phase("list", 4, 5, 0)));
    }

    /** Returns the unit of the step's main value. At a fixed rate, all servers have the same throughput. */
    Unit unit() {
        return phase.perSecond() > 0 ? Unit.CPU_MILLIS_PER_SECOND : Unit.PER_SECOND;
    }

    /** Combines the client's measurements with the CPU time and the peak memory of all nodes together. */
    Repetition sample(PhaseResult result, long cpuMicros, long peakBytes) {
        double amount = unit() == Unit.PER_SECOND ? (double) result.operations() : cpuMicros / 1e3;
        return new Repetition(
                amount / result.seconds(),
                result.p50Millis(),
                result.p99Millis(),
                cpuMicros / (double) result.operations(),
                peakBytes / Repetition.BYTES_PER_MEGABYTE,
                result.errors());
    }
}
