package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.headline.EtcdCommandCluster.Delays;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import io.quorlite.benchmarks.soak.cluster.Members;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a {@link HeadlineScenario} on a fresh cluster of each system, once for every pair. Only one cluster exists at a
 * time: an idle Quorlite node would otherwise finish its JIT compilations for free, and slow etcd down meanwhile.
 */
public final class Headline {
    private static final int ABORT_SECONDS_MAX = 120;

    private final Path benchmarks;
    private final HeadlineSettings settings;
    private final Path directory;
    private final Map<String, Row> rows = new LinkedHashMap<>();

    /**
     * Creates the benchmark.
     *
     * @param benchmarks the directory of the benchmarks module
     * @param directory receives the nodes' data, which is deleted after each cluster's run
     */
    public Headline(Path benchmarks, HeadlineSettings settings, Path directory) {
        this.benchmarks = benchmarks;
        this.settings = settings;
        this.directory = directory;
    }

    /**
     * Measures both systems {@code pairs} times. They take turns in going first, which cancels a drift of the machine.
     *
     * @param finished receives the rows at the end; after a failure, with the samples taken until then
     */
    public void run(int pairs, Consumer<Row> finished) throws IOException, InterruptedException {
        if (settings.scenario() == HeadlineScenario.WEAR) {
            measure(
                    new IdleWear(settings, directory.resolve("wear"), pairs),
                    wear -> wear.measure().forEach(finished));
            return;
        }
        Path generator = StorageLoad.build(benchmarks);
        try {
            for (int pair = 0; pair < pairs; pair++) {
                List<Kind> order = new ArrayList<>(List.of(Kind.QUORLITE));
                if (settings.baseline() != null) {
                    order.add(pair % 2 == 0 ? 1 : 0, Kind.ETCD);
                }
                for (Kind kind : order) {
                    runScenario(kind, generator);
                }
            }
        } finally {
            rows.values().forEach(finished);
        }
    }

    private void runScenario(Kind kind, Path generator) throws IOException, InterruptedException {
        boolean ours = kind == Kind.QUORLITE;
        Path program = ours ? settings.etcdCommand() : Objects.requireNonNull(settings.baseline());
        Path data = directory.resolve("cluster");
        HeadlineMeter meter = new HeadlineMeter(
                generator, kind, ours ? "Quorlite" : settings.scenario().baselineName(), rows);
        switch (settings.scenario()) {
            case HEADLINE ->
                measure(
                        usualCluster(kind, program, data),
                        cluster -> meter.memoryAround(cluster, HeadlineStep.SCHEDULE));
            case SHAPES -> measure(usualCluster(kind, program, data), meter::shapes);
            case MEMORY ->
                measure(usualCluster(kind, program, data), cluster -> meter.memoryAround(cluster, HeadlineStep.MEMORY));
            case KINE ->
                measure(
                        ours
                                ? new EtcdCommandCluster(program, data, 1, Delays.NONE)
                                : KineServer.durable(program, data),
                        cluster -> meter.load(cluster, HeadlineStep.SHORT));
            case APISERVER ->
                measure(
                        new KubeApiCluster(
                                settings.apiServer(),
                                directory.resolve("apiserver"),
                                usualCluster(kind, program, data)),
                        cluster -> meter.load(cluster, HeadlineStep.API_SERVER, "-apiserver"));
            case EDGE ->
                measure(
                        new EtcdCommandCluster(program, data, Members.SIZE, Delays.EDGE),
                        cluster -> meter.load(cluster, HeadlineStep.SHORT));
            case SCALE ->
                measure(
                        new EtcdCommandCluster(program, data, settings.data().members(), Delays.NONE),
                        cluster -> meter.scale(cluster, settings.data()));
            case JOIN ->
                measure(
                        new EtcdCommandCluster(program, data, settings.data().members(), Delays.NONE),
                        cluster -> meter.join(cluster, settings.data()));
            case WEAR -> throw new IllegalStateException("the systems of the wear scenario do not take turns");
        }
    }

    /** Returns three nodes that are set up in their system's usual way. */
    private TlsCluster usualCluster(Kind kind, Path etcd, Path data) throws IOException {
        return kind == Kind.QUORLITE
                ? new JoinedQuorlite(settings.launcher(), data)
                : new EtcdCommandCluster(etcd, data, Members.SIZE, Delays.NONE);
    }

    private interface ClusterMeasurement<C> {
        void take(C cluster) throws IOException, InterruptedException;
    }

    /**
     * Closes the cluster also after Ctrl-C, which does not reach the nodes that init and join start in the background.
     */
    private static <C extends Servers> void measure(C cluster, ClusterMeasurement<C> measurement)
            throws IOException, InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> abort(closed)));
        try (cluster) {
            cluster.start();
            measurement.take(cluster);
        } finally {
            closed.countDown();
        }
    }

    /** Ends the load generator or the running command, so that the run fails, and waits until the cluster is closed. */
    private static void abort(CountDownLatch closed) {
        try {
            for (int second = 0; second < ABORT_SECONDS_MAX && !closed.await(1, TimeUnit.SECONDS); second++) {
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
