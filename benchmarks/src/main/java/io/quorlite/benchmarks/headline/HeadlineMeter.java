package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.headline.HeadlineSettings.LargeData;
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

    /** The time without clients after which memory is measured again. */
    private static final long REST_MINUTES = 2;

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

    /** Runs {@code schedule}, and measures the memory before and after it. */
    void memoryAround(TlsCluster cluster, List<HeadlineStep> schedule) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        addMemory(", idle", cluster);
        load(cluster, schedule);
        TimeUnit.MINUTES.sleep(REST_MINUTES);
        addMemory(", " + REST_MINUTES + " minutes after the load", cluster);
    }

    /** Runs {@code schedule} with a load generator that gets the additional {@code flags}. */
    void load(TlsCluster cluster, List<HeadlineStep> schedule, String... flags) throws IOException {
        try (StorageLoad load = StorageLoad.start(generator, cluster, flags)) {
            run(load, cluster, schedule);
        }
    }

    void shapes(TlsCluster cluster) throws IOException, InterruptedException {
        List<ServerUsage> nodes = cluster.usage();
        try (StorageLoad load = StorageLoad.start(generator, cluster, "-shapes", "-objects=" + LoadShape.KEYS)) {
            for (LoadShape shape : LoadShape.SCHEDULE) {
                TimeUnit.SECONDS.sleep(1); // the followers finish the previous shape
                nodes.forEach(ServerUsage::resetPeak);
                long cpuBefore = sum(nodes, ServerUsage::cpuMicros);
                PhaseResult result = load.run(new StorageLoad.Phase(shape.name(), 0, 0, 0));
                long cpuMicros = sum(nodes, ServerUsage::cpuMicros) - cpuBefore;
                add(
                        shape.row(),
                        Unit.MILLIS,
                        new Repetition(
                                result.seconds() * 1e3,
                                result.p50Millis(),
                                result.p99Millis(),
                                cpuMicros / (double) result.operations(),
                                sum(nodes, ServerUsage::peakBytes) / Repetition.BYTES_PER_MEGABYTE,
                                result.errors()));
                add(shape.row() + ": slowest put of a bystander", Unit.MILLIS, Repetition.of(result.maxMillis()));
            }
        }
    }

    void scale(EtcdCommandCluster cluster, LargeData data) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (StorageLoad load = fill(cluster, data, Math.min(data.keys(), SCALE_WATCHES))) {
            addTime("creating the keys and watches", Duration.ofNanos(System.nanoTime() - startNanos));
            run(load, cluster, HeadlineStep.SCALE);
            addMemory("", cluster);
        }
        restartAndJoin(cluster);
    }

    void join(EtcdCommandCluster cluster, LargeData data) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        fill(cluster, data, 0).close();
        addTime("creating the keys", Duration.ofNanos(System.nanoTime() - startNanos));
        addMemory("", cluster);
        restartAndJoin(cluster);
    }

    private StorageLoad fill(TlsCluster cluster, LargeData data, int watches) throws IOException {
        return StorageLoad.start(
                generator,
                cluster,
                "-objects=" + data.keys(),
                "-bytes=" + data.valueBytes(),
                "-batch=" + SCALE_CREATES_PER_TXN,
                "-watches=" + watches);
    }

    private void restartAndJoin(EtcdCommandCluster cluster) throws IOException, InterruptedException {
        addTime("restart of all nodes after kill -9", cluster.crashAndRestart());
        addBytesPerNode("read by system calls during the restart, per node", cluster, ServerUsage::readBytes);
        addBytesPerNode("read from the disk during the restart, per node", cluster, ServerUsage::diskReadBytes);
        add("database file", Unit.MEGABYTES, Repetition.of(cluster.databaseBytes() / Repetition.BYTES_PER_MEGABYTE));
        add("Raft log files", Unit.MEGABYTES, Repetition.of(cluster.logBytes() / Repetition.BYTES_PER_MEGABYTE));
        addMemory(", after the restart", cluster);
        addTime("join of a new node", cluster.addNode());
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

    private void addMemory(String rowSuffix, TlsCluster cluster) {
        addBytesPerNode("resident memory per node" + rowSuffix, cluster, ServerUsage::residentBytes);
        addBytesPerNode("anonymous memory per node" + rowSuffix, cluster, ServerUsage::anonymousBytes);
    }

    private void addBytesPerNode(String row, TlsCluster cluster, ToLongFunction<ServerUsage> bytes) {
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
