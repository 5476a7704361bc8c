package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.KeepAlives;
import io.quorlite.benchmarks.load.KubernetesMix;
import io.quorlite.benchmarks.load.Leases;
import io.quorlite.benchmarks.load.LoadOperation;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.load.Puts;
import io.quorlite.benchmarks.load.Reads;
import io.quorlite.benchmarks.load.Updates;
import io.quorlite.benchmarks.load.WatchFanOut;
import java.util.ArrayList;
import java.util.List;

/**
 * A benchmark workload that runs on warmed-up servers and yields one row of the results table.
 *
 * @param name the row's label, by which {@code --rows} selects it
 */
record RowWorkload(String name, Unit unit, Start start) {
    private static final List<Integer> IN_FLIGHT = List.of(1, 16, 128, 1000);

    /** A factory that prepares a workload for one cluster. The returned object may keep state across repetitions. */
    interface Start {
        Repetition on(ClusterConnections target, int keys);
    }

    /** One timed run of a workload. */
    interface Repetition {
        LoadResult run(double seconds) throws InterruptedException;
    }

    /** Returns all workloads, in table order. */
    static List<RowWorkload> all() {
        List<RowWorkload> all = new ArrayList<>();
        all.addAll(loops("put 256 B", (t, keys) -> new Puts(t, keys, 256)));
        all.addAll(loops("put 1 KiB", (t, keys) -> new Puts(t, keys, 1024)));
        all.addAll(loops("update 1 KiB", (t, keys) -> new Updates(t, keys, 1024)));
        all.addAll(loops("get linearizable", (t, keys) -> Reads.get(t, keys, false)));
        all.addAll(loops("get serializable", (t, keys) -> Reads.get(t, keys, true)));
        all.add(loop("list 500 (CPU per row)", 1, (t, keys) -> Reads.list(t, 500)));
        all.add(loop("list all in pages of 500 (CPU per row)", 1, (t, keys) -> Reads.pages(t, 500)));
        all.add(loop("list all at once (CPU per row)", 1, (t, keys) -> Reads.list(t, 0)));
        all.add(loop("count only", 1, (t, keys) -> Reads.count(t)));
        all.add(loop("lease grant, 16 in flight", 16, (t, keys) -> Leases.grants(t)));
        all.add(loop("lease keep-alive, 16 in flight", 16, (t, keys) -> new KeepAlives(t)));
        all.add(loop("Kubernetes mix, 16 in flight (CPU per row or write)", 16, KubernetesMix::new));
        all.add(watch(100, 100));
        all.add(watch(100, 500));
        all.add(watch(100, 1000));
        all.add(watch(1000, 100));
        all.add(watch(1000, 500));
        all.add(watch(1000, 1000));
        all.add(new RowWorkload(
                "compaction of 100,000 revisions, puts 256 B, 16 in flight",
                Unit.PERCENT_LOST,
                (target, keys) -> new CompactionUnderLoad(target, keys)::run));
        all.add(authenticated("put 256 B", (t, keys) -> new Puts(t, keys, 256)));
        all.add(authenticated("get linearizable", (t, keys) -> Reads.get(t, keys, false)));
        return all;
    }

    private interface OperationFactory {
        LoadOperation on(ClusterConnections target, int keys);
    }

    private static List<RowWorkload> loops(String name, OperationFactory made) {
        return IN_FLIGHT.stream()
                .map(width -> loop(name + ", " + width + " in flight", width, made))
                .toList();
    }

    private static RowWorkload loop(String name, int width, OperationFactory made) {
        return new RowWorkload(name, Unit.PER_SECOND, (target, keys) -> {
            ClosedLoop loop = new ClosedLoop(made.on(target, keys));
            return seconds -> loop.run(width, seconds);
        });
    }

    private static RowWorkload authenticated(String name, OperationFactory made) {
        return new RowWorkload(
                name + " in a user's name, 128 in flight",
                Unit.PERCENT_LEFT,
                (target, keys) -> new AuthOverhead(target, as -> made.on(as, keys))::run);
    }

    private static RowWorkload watch(int watchers, int writes) {
        return new RowWorkload(
                "watch, " + watchers + " watchers, " + writes + " writes/s",
                Unit.EVENTS_PER_SECOND,
                (target, keys) -> new WatchFanOut(target, watchers, writes)::run);
    }
}
