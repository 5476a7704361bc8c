package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.rows.Unit;
import io.quorlite.benchmarks.servers.Scratch;
import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * The wear scenario: counts the disk writes of single nodes, each under an idle Kubernetes control plane of its own.
 * The nodes of all pairs run at the same time, because no time is measured. Not thread-safe.
 */
public final class IdleWear implements Servers {
    /** The interval of a kube-apiserver's compactions. The first one, after one interval, removes nothing. */
    public static final Duration COMPACTION_INTERVAL = Duration.ofMinutes(5);

    /** The age at which Linux writes a dirty page by default. The host's own setting may be longer. */
    private static final Duration WRITEBACK_INTERVAL = Duration.ofSeconds(30);

    /**
     * The default of 10,000 entries takes two hours. With this flag, a short run includes the snapshots and their
     * checkpoints, at 20 times their real rate.
     */
    private static final String FREQUENT_SNAPSHOTS = "--snapshot-count=500";

    private static final String OURS = "Quorlite";

    private record Node(String system, MeteredDisk disk, TlsCluster store, ControlPlane plane) {
        Counters read() throws IOException, InterruptedException {
            disk.writeBack();
            return new Counters(System.nanoTime(), disk.writtenBytes(), disk.syncs(), EtcdEndpoint.revision(store));
        }
    }

    /** The totals of a node at one moment. */
    record Counters(long nanos, long bytes, long syncs, long revision) {
        /** Extrapolates the increase since {@code before} to a day. */
        Day since(Counters before) {
            double days = (nanos - before.nanos) / (double) TimeUnit.DAYS.toNanos(1);
            return new Day(
                    (bytes - before.bytes) / Repetition.BYTES_PER_MEGABYTE / days,
                    (syncs - before.syncs) / days,
                    (revision - before.revision) / days);
        }
    }

    /** A node's work in a day. */
    record Day(double megabytes, double syncs, double revisions) {}

    private final HeadlineSettings settings;
    private final Path directory;
    private final int pairs;
    private final List<Node> nodes = new ArrayList<>();

    IdleWear(HeadlineSettings settings, Path directory, int pairs) {
        this.settings = settings;
        this.directory = directory;
        this.pairs = pairs;
    }

    @Override
    public void start() throws IOException, InterruptedException {
        for (int pair = 0; pair < pairs; pair++) {
            startNode(OURS, settings.etcdCommand());
            if (settings.etcd() != null) {
                startNode("etcd", settings.etcd());
            }
            if (settings.kine() != null) {
                startNode("kine", settings.kine());
            }
        }
    }

    private void startNode(String system, Path program) throws IOException, InterruptedException {
        Path files = directory.resolve(system + "-" + nodes.size());
        MeteredDisk disk = new MeteredDisk(files.resolve("disk"));
        TlsCluster store = system.equals("kine")
                ? KineServer.withDefaults(program, files.resolve("store"), disk)
                : EtcdCommandCluster.singleNode(program, files.resolve("store"), disk, FREQUENT_SNAPSHOTS);
        ControlPlane plane = new ControlPlane(settings.apiServer(), files.resolve("kubernetes"), store);
        nodes.add(new Node(system, disk, store, plane));
        disk.mount();
        plane.start();
        System.err.println(system + ": the control plane has started");
    }

    /** Waits until the next compaction of each control plane removes history, and then counts. */
    List<Row> measure() throws IOException, InterruptedException {
        idle(COMPACTION_INTERVAL);
        List<Counters> before = new ArrayList<>();
        for (Node node : nodes) {
            before.add(node.read());
        }
        idle(settings.wearTime());
        Map<String, List<Day>> days = new LinkedHashMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            days.computeIfAbsent(nodes.get(i).system(), system -> new ArrayList<>())
                    .add(nodes.get(i).read().since(before.get(i)));
        }
        List<Row> rows = new ArrayList<>();
        addRows(rows, "bytes written", Unit.MEGABYTES_PER_DAY, days, Day::megabytes);
        addRows(rows, "fsyncs", Unit.PER_DAY, days, Day::syncs);
        addRows(rows, "revisions", Unit.PER_DAY, days, Day::revisions);
        return rows;
    }

    private void idle(Duration time) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        for (long round = 1; round <= time.dividedBy(WRITEBACK_INTERVAL); round++) {
            for (Node node : nodes) {
                node.plane().requireRunning();
                node.disk().writeBack();
            }
            TimeUnit.NANOSECONDS.sleep(startNanos + round * WRITEBACK_INTERVAL.toNanos() - System.nanoTime());
        }
    }

    /** Adds a row for each baseline, or one without a baseline if there is none. */
    private static void addRows(
            List<Row> rows, String name, Unit unit, Map<String, List<Day>> days, ToDoubleFunction<Day> quantity) {
        for (Map.Entry<String, List<Day>> system : days.entrySet()) {
            boolean baseline = !system.getKey().equals(OURS);
            if (baseline || days.size() == 1) {
                Row row = new Row(baseline ? name + ", against " + system.getKey() : name, unit);
                row.samples(Kind.QUORLITE).addAll(samples(days.getOrDefault(OURS, List.of()), quantity));
                row.samples(Kind.ETCD).addAll(baseline ? samples(system.getValue(), quantity) : List.of());
                rows.add(row);
            }
        }
    }

    private static List<Repetition> samples(List<Day> days, ToDoubleFunction<Day> quantity) {
        return days.stream().mapToDouble(quantity).mapToObj(Repetition::of).toList();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        closeFrom(0);
        Scratch.remove(directory);
    }

    /** Closes the later nodes even if closing one fails, so that no process or mount remains. */
    private void closeFrom(int first) throws IOException, InterruptedException {
        if (first < nodes.size()) {
            Node node = nodes.get(first);
            try (MeteredDisk unusedDisk = node.disk()) {
                node.plane().close();
            } finally {
                closeFrom(first + 1);
            }
        }
    }
}
