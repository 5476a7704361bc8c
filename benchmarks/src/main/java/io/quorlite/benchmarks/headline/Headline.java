package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.headline.StorageLoad.PhaseResult;
import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.rows.Unit;
import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import io.quorlite.benchmarks.servers.ServerUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link HeadlineStep#SCHEDULE} on a fresh cluster of each system, once for every pair. Only one cluster exists at
 * a time: an idle Quorlite node would otherwise finish its JIT compilations for free, and slow etcd down meanwhile.
 */
public final class Headline {
    private static final String IDLE_MEMORY = "idle memory per node";

    /** The idle time before memory is measured. A node returns unused native memory every 10 seconds. */
    private static final long IDLE_SECONDS = 12;

    private static final int ABORT_SECONDS_MAX = 120;

    private final Path generator;
    private final Path launcher;
    private final @Nullable Path etcd;
    private final Path directory;
    private final Map<String, Row> rows = new LinkedHashMap<>();

    private Headline(Path generator, Path launcher, @Nullable Path etcd, Path directory) {
        this.generator = generator;
        this.launcher = launcher;
        this.etcd = etcd;
        this.directory = directory;
    }

    /**
     * Builds the load generator.
     *
     * @param benchmarks the directory of the benchmarks module
     * @param etcd null to measure only Quorlite
     * @param directory receives the nodes' data, which is deleted after each cluster's run
     */
    public static Headline prepare(Path benchmarks, Path launcher, @Nullable Path etcd, Path directory)
            throws IOException, InterruptedException {
        return new Headline(StorageLoad.build(benchmarks), launcher, etcd, directory);
    }

    /** Measures both systems {@code pairs} times. They take turns in going first, which cancels a drift of the machine. */
    public List<Row> run(int pairs) throws IOException, InterruptedException {
        for (int pair = 0; pair < pairs; pair++) {
            List<Kind> order = new ArrayList<>(List.of(Kind.QUORLITE));
            if (etcd != null) {
                order.add(pair % 2 == 0 ? 1 : 0, Kind.ETCD);
            }
            for (Kind kind : order) {
                Path data = directory.resolve("cluster");
                run(
                        kind,
                        kind == Kind.ETCD && etcd != null
                                ? new TlsEtcd(etcd, data)
                                : new JoinedQuorlite(launcher, data));
            }
        }
        return List.copyOf(rows.values());
    }

    /** Closes the cluster also after Ctrl-C, which does not reach the nodes that init and join start in the background. */
    private void run(Kind kind, TlsCluster cluster) throws IOException, InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> abort(closed)));
        try (cluster) {
            cluster.start();
            measure(kind, cluster);
        } finally {
            closed.countDown();
        }
    }

    /** Ends the load generator or the running command, so that the run fails, and waits until the cluster is closed. */
    private static void abort(CountDownLatch closed) {
        try {
            for (int second = 0; second < ABORT_SECONDS_MAX && !closed.await(1, TimeUnit.SECONDS); second++) {
                ProcessHandle.current().children().forEach(ProcessHandle::destroy);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void measure(Kind kind, TlsCluster cluster) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        List<ServerUsage> nodes = cluster.usage();
        double megabytes = sum(nodes, ServerUsage::residentBytes) / Repetition.BYTES_PER_MEGABYTE;
        add(IDLE_MEMORY, Unit.MEGABYTES, kind, Repetition.of(megabytes / nodes.size()));
        try (StorageLoad load = StorageLoad.start(generator, cluster)) {
            for (HeadlineStep step : HeadlineStep.SCHEDULE) {
                nodes.forEach(ServerUsage::resetPeak);
                long cpuBefore = sum(nodes, ServerUsage::cpuMicros);
                PhaseResult result = load.run(step.phase());
                long cpuMicros = sum(nodes, ServerUsage::cpuMicros) - cpuBefore;
                String row = step.row();
                if (row != null) {
                    add(row, step.unit(), kind, step.sample(result, cpuMicros, sum(nodes, ServerUsage::peakBytes)));
                }
            }
        }
    }

    private void add(String row, Unit unit, Kind kind, Repetition sample) {
        rows.computeIfAbsent(row, name -> new Row(name, unit)).samples(kind).add(sample);
        System.err.printf(
                Locale.ROOT,
                "%s: %s: %.0f %s%n",
                kind.name().toLowerCase(Locale.ROOT),
                row,
                sample.value(),
                unit.symbol());
    }

    private static long sum(List<ServerUsage> nodes, ToLongFunction<ServerUsage> quantity) {
        return nodes.stream().mapToLong(quantity).sum();
    }
}
