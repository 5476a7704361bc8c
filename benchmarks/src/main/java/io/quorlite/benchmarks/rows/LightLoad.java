package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.LoadOperation;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.load.OpenLoop;
import io.quorlite.benchmarks.load.SmallCluster;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Measures the resource use of lightly loaded servers. Quorlite and etcd run at the same time and receive the same
 * light load for some minutes, which is their only warm-up. Each is then measured separately under that load, and
 * finally both are measured idle. Not thread-safe.
 */
final class LightLoad implements AutoCloseable {
    /**
     * The name by which the {@code --rows} option selects this whole scenario. The option also matches the names of the
     * scenario's result rows.
     */
    static final String NAME = "ordinary day";

    static final int PER_SECOND = 60;
    static final String REQUESTS = PER_SECOND + " requests/s";

    private static final double REPETITION_SECONDS = 10;
    private static final double DISK_SECONDS = 10;
    private static final long IDLE_SECONDS = 10;
    private static final long FIRST_PUT_SECONDS_MAX = 60;

    private final Row written;
    private final Row loaded;
    private final Row syncs;
    private final Row memory;
    private final Row idle;

    private final List<ServerGroup> groups;
    private final double minutes;
    private final List<ClusterConnections> targets = new ArrayList<>();
    private final List<LoadOperation> requests = new ArrayList<>();

    /**
     * Creates the scenario.
     *
     * @param groups clusters that are not started yet; closing this scenario closes them
     */
    LightLoad(List<ServerGroup> groups, String suffix, double minutes) {
        this.groups = groups;
        this.minutes = minutes;
        String later = String.format(", after %.0f minutes%s", minutes, suffix);
        this.written = new Row(REQUESTS + ", written to disk" + suffix, Unit.KILOBYTES_PER_SECOND);
        this.loaded = new Row(REQUESTS + later, Unit.CPU_MILLIS_PER_SECOND);
        this.syncs = new Row(REQUESTS + ", syncs" + suffix, Unit.SYNCS_PER_SECOND);
        this.memory = new Row("memory, " + REQUESTS + later, Unit.MEGABYTES);
        this.idle = new Row("idle" + later, Unit.CPU_MILLIS_PER_SECOND);
    }

    List<Row> rows() {
        return List.of(written, loaded, syncs, memory, idle);
    }

    boolean matches(List<String> words) {
        return words.stream()
                .anyMatch(word -> NAME.contains(word)
                        || rows().stream().anyMatch(row -> row.name().contains(word)));
    }

    static double millisPerSecond(long cpuMicros, long nanos) {
        return cpuMicros * 1e6 / nanos;
    }

    void run(int pairs) throws Exception {
        for (ServerGroup group : groups) {
            group.start();
            ClusterConnections target = new ClusterConnections(group.clientPorts());
            targets.add(target);
            target.awaitFirstPut(FIRST_PUT_SECONDS_MAX);
            requests.add(new SmallCluster(target));
        }
        warmUp();
        for (int pair = 0; pair < pairs; pair++) {
            for (int i = 0; i < groups.size(); i++) {
                underLoad(groups.get(i), requests.get(i));
            }
        }
        for (int pair = 0; pair < pairs; pair++) {
            atRest();
        }
    }

    /** Warms up all clusters at the same time by alternating requests between them. */
    private void warmUp() throws InterruptedException {
        int kinds = requests.size();
        LoadOperation all = (number, done) -> requests.get(number % kinds).start(number / kinds, done);
        new OpenLoop(all, PER_SECOND * kinds).run(minutes * 60);
    }

    private void underLoad(ServerGroup group, LoadOperation operation) throws Exception {
        OpenLoop steady = new OpenLoop(operation, PER_SECOND);
        group.resetPeak();
        long before = group.cpuMicros();
        LoadResult seen = steady.run(REPETITION_SECONDS);
        long cpu = group.cpuMicros() - before;
        loaded.samples(group.kind())
                .add(Repetition.of(millisPerSecond(cpu, seen.nanos()), seen, cpu, group.peakBytes()));
        memory.samples(group.kind()).add(Repetition.of(group.residentBytes() / Repetition.BYTES_PER_MEGABYTE));
        ServerGroup.DiskUse disk = group.diskUseDuring(() -> steady.run(DISK_SECONDS));
        written.samples(group.kind()).add(Repetition.of(disk.writtenBytes() / 1024.0 / DISK_SECONDS));
        syncs.samples(group.kind()).add(Repetition.of(disk.syncs() / DISK_SECONDS));
    }

    private void atRest() throws InterruptedException {
        long start = System.nanoTime();
        List<Long> before = each(ServerGroup::cpuMicros);
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        List<Long> after = each(ServerGroup::cpuMicros);
        long nanos = System.nanoTime() - start;
        for (int i = 0; i < groups.size(); i++) {
            idle.samples(groups.get(i).kind()).add(Repetition.of(millisPerSecond(after.get(i) - before.get(i), nanos)));
        }
    }

    private List<Long> each(ToLongFunction<ServerGroup> of) {
        return groups.stream().map(of::applyAsLong).toList();
    }

    @Override
    public void close() {
        targets.forEach(ClusterConnections::close);
        groups.forEach(ServerGroup::close);
    }
}
