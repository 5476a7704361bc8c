package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.servers.ServerGroup;
import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs the benchmark that compares Quorlite with etcd: first the workloads on warmed-up servers, then the scenarios
 * that start their own servers. Repetitions alternate between Quorlite and etcd, so that background load affects both
 * equally. Not thread-safe.
 */
public final class ComparisonRun {
    /** A factory for the clusters under test. */
    public interface Servers {
        /** Creates a cluster with its own directories, without starting it. */
        ServerGroup make(Kind kind, List<String> tracer) throws IOException;
    }

    private static final int REPETITIONS_FLAT = 2;

    private final Servers servers;
    private final List<Kind> kinds;
    private final ComparisonSettings settings;
    private final Consumer<Row> finished;

    /**
     * Creates a comparison of Quorlite and etcd.
     *
     * @param finished called with each row of the results table when its measurement completes
     */
    public ComparisonRun(Servers servers, List<Kind> kinds, ComparisonSettings settings, Consumer<Row> finished) {
        this.servers = servers;
        this.kinds = kinds;
        this.settings = settings;
        this.finished = finished;
    }

    public void run() throws Exception {
        List<RowWorkload> workloads = RowWorkload.all().stream()
                .filter(workload -> settings.wants(workload.name()))
                .toList();
        if (!workloads.isEmpty()) {
            onWarmServers(workloads);
        }
        for (Scenario scenario : scenarios()) {
            if (scenario.matches(settings.words())) {
                run(scenario);
            }
        }
        runLightLoad();
    }

    private void runLightLoad() throws Exception {
        List<ServerGroup> groups = new ArrayList<>();
        for (Kind kind : kinds) {
            groups.add(servers.make(kind, List.of()));
        }
        try (LightLoad lightLoad = new LightLoad(groups, settings.suffix(), settings.minutes())) {
            if (lightLoad.matches(settings.words())) {
                lightLoad.run(settings.pairs());
                lightLoad.rows().forEach(finished);
            }
        }
    }

    private List<Scenario> scenarios() {
        List<Scenario> scenarios = new ArrayList<>();
        scenarios.add(Lifecycle.with(ComparisonSettings.LIFECYCLE_KEYS));
        scenarios.addAll(ColdStart.all());
        scenarios.add(SlowSync.with(settings.keys(), settings.seconds()));
        if (settings.large()) {
            scenarios.add(Lifecycle.with(ComparisonSettings.LARGE_KEYS));
            scenarios.add(Growth.with(ComparisonSettings.LARGE_KEYS, settings.seconds()));
        }
        return scenarios;
    }

    private void onWarmServers(List<RowWorkload> workloads) throws Exception {
        List<ServerGroup> groups = new ArrayList<>();
        List<ClusterConnections> targets = new ArrayList<>();
        try {
            for (Kind kind : kinds) {
                ServerGroup group = servers.make(kind, List.of());
                groups.add(group);
                group.start();
                ClusterConnections target = new ClusterConnections(group.clientPorts());
                targets.add(target);
                target.awaitFirstPut(60);
                new WarmUp(group, target, settings.keys()).run(settings.warmUpSeconds());
            }
            for (RowWorkload workload : workloads) {
                finished.accept(row(groups, targets, workload));
            }
        } finally {
            targets.forEach(ClusterConnections::close);
            groups.forEach(ServerGroup::close);
        }
    }

    private Row row(List<ServerGroup> groups, List<ClusterConnections> targets, RowWorkload workload)
            throws InterruptedException {
        Row row = new Row(workload.name() + settings.suffix(), workload.unit());
        List<RowWorkload.Repetition> repetitions = new ArrayList<>();
        for (ClusterConnections target : targets) {
            RowWorkload.Repetition repetition = workload.start().on(target, settings.keys());
            repetitions.add(repetition);
        }
        for (int i = 0; i < groups.size(); i++) {
            warmUp(groups.get(i), repetitions.get(i));
        }
        for (int pair = 0; pair < settings.pairs(); pair++) {
            for (int i = 0; i < groups.size(); i++) {
                ServerGroup group = groups.get(i);
                group.resetPeak();
                long cpuBefore = group.cpuMicros();
                LoadResult seen = repetitions.get(i).run(settings.seconds());
                row.samples(group.kind()).add(Repetition.of(seen, group.cpuMicros() - cpuBefore, group.peakBytes()));
            }
        }
        return row;
    }

    /** Runs unmeasured repetitions, because the workload's own code paths are not JIT-compiled yet. */
    private void warmUp(ServerGroup group, RowWorkload.Repetition repetition) throws InterruptedException {
        CpuTrend trend = new CpuTrend(group, REPETITIONS_FLAT);
        long start = System.nanoTime();
        do {
            trend.repeat(repetition, settings.seconds());
        } while (!trend.flat() && System.nanoTime() - start < settings.rowWarmUpSeconds() * 1e9);
    }

    private void run(Scenario scenario) throws Exception {
        List<Row> rows = scenario.emptyRows(settings.suffix());
        for (int pair = 0; pair < settings.pairs(); pair++) {
            for (Kind kind : kinds) {
                try (ServerGroup group = servers.make(kind, scenario.tracer())) {
                    List<Repetition> samples = scenario.run().on(group);
                    for (int i = 0; i < rows.size(); i++) {
                        rows.get(i).samples(kind).add(samples.get(i));
                    }
                }
            }
        }
        rows.forEach(finished);
    }
}
