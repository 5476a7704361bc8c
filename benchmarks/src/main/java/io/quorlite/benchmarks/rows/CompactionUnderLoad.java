package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.load.Puts;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Measures the put throughput that is lost during a compaction of 100,000 revisions. */
final class CompactionUnderLoad {
    private static final int IN_FLIGHT = 16;
    private static final int VALUE_BYTES = 256;
    private static final int REVISIONS = 100_000;
    private static final long COMPACTION_SECONDS_MAX = 120;
    /**
     * The timeout of the initial, unmeasured compaction, which removes the revisions that all earlier workloads wrote.
     */
    private static final long FIRST_COMPACTION_SECONDS_MAX = 900;

    private final ClusterConnections target;
    private final ClosedLoop puts;
    private boolean clear;

    CompactionUnderLoad(ClusterConnections target, int keys) {
        this.target = target;
        this.puts = new ClosedLoop(new Puts(target, keys, VALUE_BYTES));
    }

    /**
     * Measures puts for {@code seconds} without a compaction and then during one. The result's value is the throughput
     * lost in percent. Its latencies are those of puts during the compaction, and its items count all puts.
     */
    LoadResult run(double seconds) throws InterruptedException {
        if (!clear) {
            target.compactPhysically(FIRST_COMPACTION_SECONDS_MAX);
            clear = true;
        }
        long all = 0;
        while (all < REVISIONS) {
            all += puts.run(128, 0.5).operations();
        }
        LoadResult before = puts.run(IN_FLIGHT, seconds);
        FutureTask<Void> compaction = new FutureTask<>(() -> target.compactPhysically(COMPACTION_SECONDS_MAX), null);
        new Thread(compaction, "compaction").start();
        LoadResult during = puts.runUntil(IN_FLIGHT, COMPACTION_SECONDS_MAX, compaction::isDone);
        try {
            compaction.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the compaction failed", e);
        }
        all += before.operations() + during.operations();
        return during.with(100 * (1 - during.perSecond() / before.perSecond()), all);
    }
}
