package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.headline.StorageLoad.PhaseResult;
import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.rows.Unit;
import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import io.quorlite.benchmarks.servers.ServerUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Takes the measurements of each scenario on a started cluster of one system, and adds them to the results table. */
final class HeadlineMeter {
    /** The idle time before memory is measured. A node returns unused native memory every 10 seconds. */
    private static final long IDLE_SECONDS = 12;

    private static final int SCALE_VALUE_BYTES = 4_000;
    private static final int SCALE_WATCHES = 5_000;

    /** etcd keeps thousands of log entries in memory, so larger transactions would inflate its memory use. */
    private static final int SCALE_CREATES_PER_TXN = 8;

    private final Path generator;
    private final Kind kind;
    private final String system;
    private final Map<String, Row> rows;

    /**
     * Creates the meter.
     *
     * @param system the system's name in progress messages
     * @param rows the results table by row name, which the meters of both systems share
     */
    HeadlineMeter(Path generator, Kind kind, String system, Map<String, Row> rows) {
        this.generator = generator;
        this.kind = kind;
        this.system = system;
        this.rows = rows;
    }

    void headline(TlsCluster cluster) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        addMemory("idle memory per node", cluster, ServerUsage::residentBytes);
        load(cluster, HeadlineStep.SCHEDULE);
    }

    /** Runs {@code schedule} with a load generator that gets the additional {@code flags}. */
    void load(TlsCluster cluster, List<HeadlineStep> schedule, String... flags) throws IOException {
        try (StorageLoad load = StorageLoad.start(generator, cluster, flags)) {
            run(load, cluster, schedule);
        }
    }

    void scale(EtcdCommandCluster cluster, int keys) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (StorageLoad load = StorageLoad.start(
                generator,
                cluster,
                "-objects=" + keys,
                "-bytes=" + SCALE_VALUE_BYTES,
                "-batch=" + SCALE_CREATES_PER_TXN,
                "-watches=" + Math.min(keys, SCALE_WATCHES))) {
            addTime("creating the keys and watches", Duration.ofNanos(System.nanoTime() - startNanos));
            run(load, cluster, HeadlineStep.SCALE);
            addMemory("resident memory per node", cluster, ServerUsage::residentBytes);
            addMemory("anonymous memory per node", cluster, ServerUsage::anonymousBytes);
        }
        addTime("restart of all nodes after kill -9", cluster.crashAndRestart());
        addTime("join of a fourth node", cluster.addNode());
    }

    private void run(StorageLoad load, TlsCluster cluster, List<HeadlineStep> schedule) throws IOException {
        List<ServerUsage> nodes = cluster.usage();
        for (HeadlineStep step : schedule) {
            nodes.forEach(ServerUsage::resetPeak);
            long cpuBefore = sum(nodes, ServerUsage::cpuMicros);
            PhaseResult result = load.run(step.phase());
            long cpuMicros = sum(nodes, ServerUsage::cpuMicros) - cpuBefore;
            String row = step.row();
            if (row != null) {
                add(row, step.unit(), step.sample(result, cpuMicros, sum(nodes, ServerUsage::peakBytes)));
            }
        }
    }

    private void addMemory(String row, TlsCluster cluster, ToLongFunction<ServerUsage> bytes) {
        List<ServerUsage> nodes = cluster.usage();
        add(row, Unit.MEGABYTES, Repetition.of(sum(nodes, bytes) / Repetition.BYTES_PER_MEGABYTE / nodes.size()));
    }

    private void addTime(String row, Duration time) {
        add(row, Unit.MILLIS, Repetition.of((double) time.toMillis()));
    }

    private void add(String row, Unit unit, Repetition sample) {
        rows.computeIfAbsent(row, name -> new Row(name, unit)).samples(kind).add(sample);
        System.err.printf(Locale.ROOT, "%s: %s: %.0f %s%n", system, row, sample.value(), unit.symbol());
    }

    private static long sum(List<ServerUsage> nodes, ToLongFunction<ServerUsage> quantity) {
        return nodes.stream().mapToLong(quantity).sum();
    }
}
