package io.quorlite.benchmarks.backups;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.Puts;
import io.quorlite.benchmarks.servers.ServerGroup;
import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the write throughput that an encrypted continuous backup costs, and the time and memory of a restore from
 * it.
 */
@Command(
        name = "continuous-backup",
        mixinStandardHelpOptions = true,
        description =
                "Measures put throughput on three nodes with and without a continuous backup, and restores from such a backup.")
public final class ContinuousCost implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int LOAD_KEYS = 10_000;
    private static final int VALUE_BYTES = 1024;
    private static final int IN_FLIGHT = 64;
    private static final int FILLING = 256;
    private static final double RAMP_SECONDS = 5;
    private static final long WAIT_SECONDS_MAX = 900;

    /** Longer than the 2.5 s between two checks of the target by a standby. */
    private static final long IDLE_SECONDS = 3;

    private static final long IDLE_TICKS_MAX = 5;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of(".");

    @Option(names = "--work", required = true, hidden = true)
    private Path work = Path.of(".");

    @Option(
            names = "--pairs",
            defaultValue = "7",
            description = "Sets the number of paired throughput measurements (default: ${DEFAULT-VALUE}).")
    private int pairs;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Sets the duration of one measurement (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--warm-up",
            defaultValue = "360",
            description = "Sets the seconds of load before the first measurement (default: ${DEFAULT-VALUE}).")
    private double warmUpSeconds;

    @Option(
            names = "--keys",
            split = ",",
            defaultValue = "100000,1000000",
            description = "Sets the numbers of keys to restore; 0 skips the restore (default: ${DEFAULT-VALUE}).")
    private List<Integer> keys = List.of();

    @Option(
            names = "--s3",
            paramLabel = "URL",
            description =
                    "Uploads below this s3:// prefix instead of to a directory, with the AWS variables, and leaves the objects there.")
    private @Nullable String s3;

    @Option(
            names = "--address",
            defaultValue = "127.0.0.78",
            description =
                    "Sets the restored node's local IP address, on which its default ports must be free (default: ${DEFAULT-VALUE}).")
    private String address = "";

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ContinuousCost()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        Files.writeString(passphrase(), "the benchmark's passphrase\n");
        if (pairs > 0) {
            measureThroughput();
        }
        for (int count : keys) {
            if (count > 0) {
                measureRestore(count);
            }
        }
        return 0;
    }

    private void measureThroughput() throws Exception {
        try (ServerGroup nodes = start(NODES);
                ClusterConnections connections = new ClusterConnections(nodes.clientPorts())) {
            connections.awaitFirstPut(60);
            ClosedLoop puts = new ClosedLoop(Puts.withDistinctValues(connections, LOAD_KEYS, VALUE_BYTES));
            var unusedWarmUp = measure(connections, puts, true, warmUpSeconds);
            List<Double> lost = new ArrayList<>();
            List<Double> shares = new ArrayList<>();
            say("%10s %10s %7s %12s%n", "puts/s off", "puts/s on", "lost", "backup's CPU");
            for (int pair = 0; pair < pairs; pair++) {
                boolean onFirst = pair % 2 == 1; // the order alternates, so that a drift cancels out
                Sample first = measure(connections, puts, onFirst, seconds);
                Sample second = measure(connections, puts, !onFirst, seconds);
                Sample on = onFirst ? first : second;
                Sample off = onFirst ? second : first;
                lost.add(100 * (1 - on.perSecond / off.perSecond));
                shares.add(on.backupCpuPercent);
                say(
                        "%10.0f %10.0f %6.1f%% %11.1f%%%n",
                        off.perSecond, on.perSecond, lost.get(pair), on.backupCpuPercent);
            }
            say("throughput lost: %s%n", summary(lost));
            say("the backup threads' share of the nodes' CPU time: %s%n", summary(shares));
        }
    }

    private record Sample(double perSecond, double backupCpuPercent) {}

    private Sample measure(ClusterConnections connections, ClosedLoop puts, boolean on, double duration)
            throws Exception {
        connections.compactPhysically(WAIT_SECONDS_MAX);
        String target = on ? newTarget() : "";
        if (on) {
            setTarget(NODES, target);
        }
        awaitIdleBackup();
        var unusedRamp = puts.run(IN_FLIGHT, RAMP_SECONDS);
        long allBefore = cpuTicks("");
        long backupBefore = cpuTicks("backup-");
        double perSecond = puts.run(IN_FLIGHT, duration).perSecond();
        Sample sample =
                new Sample(perSecond, 100.0 * (cpuTicks("backup-") - backupBefore) / (cpuTicks("") - allBefore));
        if (on) {
            awaitUploaded(target);
            setTarget(NODES, "");
            delete(target);
        }
        return sample;
    }

    /** Waits for the work that a new target causes only once, such as the standbys' key derivation. */
    private void awaitIdleBackup() throws IOException, InterruptedException {
        for (long waited = 0; waited < WAIT_SECONDS_MAX; waited += IDLE_SECONDS) {
            long before = cpuTicks("backup-");
            TimeUnit.SECONDS.sleep(IDLE_SECONDS);
            if (cpuTicks("backup-") - before <= IDLE_TICKS_MAX) {
                return;
            }
        }
        throw new IOException("the continuous backup did not become idle within " + WAIT_SECONDS_MAX + " s");
    }

    private long cpuTicks(String threadPrefix) throws IOException {
        long ticks = 0;
        for (int node = 1; node <= NODES; node++) {
            ticks += Agent.threadCpuTicks(work.resolve("nodes/n" + node), threadPrefix);
        }
        return ticks;
    }

    private static String summary(List<Double> percents) {
        List<Double> sorted = percents.stream().sorted().toList();
        return String.format(
                Locale.ROOT,
                "median %.1f%% (%.1f to %.1f)",
                sorted.get(sorted.size() / 2),
                sorted.get(0),
                sorted.get(sorted.size() - 1));
    }

    /** Restores a base backup of {@code count} keys, and the segments of a tenth as many later puts. */
    private void measureRestore(int count) throws Exception {
        String target = newTarget();
        long changes;
        try (ServerGroup node = start(1);
                ClusterConnections connections = new ClusterConnections(node.clientPorts())) {
            connections.awaitFirstPut(60);
            ClosedLoop puts = new ClosedLoop(Puts.withDistinctValues(connections, count, VALUE_BYTES));
            var unusedFilled = put(puts, count);
            connections.compactPhysically(WAIT_SECONDS_MAX);
            setTarget(1, target);
            changes = put(puts, count / 10);
            awaitUploaded(target);
        }
        Path restored = work.resolve("restored");
        Agent.Cost cost = agent().run(
                        "restore",
                        target,
                        "--passphrase-file",
                        passphrase().toString(),
                        "--name",
                        "n1",
                        "--advertise",
                        address,
                        "--data-dir",
                        restored.toString(),
                        "--timeout",
                        "10m");
        say(
                "restore of %,d keys and %,d later puts: %.0f s, %.0f s of CPU; command %s MB, node %s MB (peak resident / live heap)%n",
                count,
                changes,
                cost.seconds(),
                cost.cpuSeconds() + Agent.nodeCpuSeconds(restored),
                cost.memory(),
                agent().nodeMemory(restored));
        var unusedStop = agent().run("stop", "--data-dir", restored.toString());
        FileTrees.delete(restored);
        delete(target);
    }

    private static long put(ClosedLoop puts, long count) throws InterruptedException {
        long done = 0;
        while (done < count) {
            done += puts.run(FILLING, 0.2).operations();
        }
        return done;
    }

    private ServerGroup start(int nodes) throws IOException {
        ServerGroup group =
                new ServerGroup(ServerGroup.Kind.QUORLITE, launcher(), work.resolve("nodes"), nodes, List.of());
        group.start();
        return group;
    }

    private String newTarget() throws IOException {
        String name = "backup-" + System.currentTimeMillis();
        return s3 != null
                ? s3 + "/" + name
                : Files.createDirectory(work.resolve(name)).toString();
    }

    private void delete(String target) throws IOException {
        if (s3 == null) {
            FileTrees.delete(Path.of(target));
        }
    }

    /** Sets the target on all nodes, and waits for its first base backup. An empty target turns the backup off. */
    private void setTarget(int nodes, String target) throws IOException, InterruptedException {
        for (int node = 1; node <= nodes; node++) {
            var unused = agent().run(
                            "config",
                            "set",
                            "backup.passphraseFile=" + passphrase(),
                            "backup.continuous.target=" + target,
                            "--data-dir",
                            work.resolve("nodes/n" + node).toString());
        }
        if (!target.isEmpty()) {
            awaitUploaded(target);
        }
    }

    /** Waits until the backup has the current revision, which also shows that it kept up with the load. */
    private void awaitUploaded(String target) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        while (System.nanoTime() - endNanos < 0) {
            JsonObject status = JsonParser.parseString(agent().output(
                                    "status",
                                    "-o",
                                    "json",
                                    "--data-dir",
                                    work.resolve("nodes/n1").toString()))
                    .getAsJsonObject();
            JsonObject backup = status.getAsJsonObject("continuousBackup");
            if (backup != null && backup.has("failure")) {
                throw new IOException("the continuous backup failed: " + backup);
            }
            if (backup != null
                    && backup.get("target").getAsString().equals(target)
                    && backup.get("revision").getAsLong()
                            == status.get("revision").getAsLong()) {
                return;
            }
            TimeUnit.SECONDS.sleep(1);
        }
        throw new IOException("the continuous backup did not catch up within " + WAIT_SECONDS_MAX + " s");
    }

    private Path launcher() {
        return root.resolve("node-agent/bin/node-agent");
    }

    private Agent agent() {
        return new Agent(launcher(), work);
    }

    private Path passphrase() {
        return work.resolve("passphrase");
    }

    private static void say(String format, Object... values) {
        System.out.printf(Locale.ROOT, format, values);
    }
}
