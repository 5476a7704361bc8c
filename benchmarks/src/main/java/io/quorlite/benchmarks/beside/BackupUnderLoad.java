package io.quorlite.benchmarks.beside;

import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.load.Puts;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures puts per second on one node with and without a backup in progress, in paired runs. */
@Command(
        name = "backup-under-load",
        mixinStandardHelpOptions = true,
        description = "Measures how much put throughput drops while a node takes a backup.")
public final class BackupUnderLoad implements Callable<Integer> {
    private static final int VALUE_BYTES = 256;
    private static final int FILLING = 128;
    private static final long COMPACTION_SECONDS_MAX = 300;
    private static final double BACKUP_SECONDS_MAX = 900;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of(".");

    @Option(
            names = "--keys",
            defaultValue = "200000",
            description = "Sets the number of keys in the store (default: ${DEFAULT-VALUE}).")
    private int keys;

    @Option(
            names = "--pairs",
            defaultValue = "5",
            description = "Sets the number of measured backups (default: ${DEFAULT-VALUE}).")
    private int pairs;

    @Option(
            names = "--in-flight",
            defaultValue = "128",
            description = "Sets the number of concurrent puts (default: ${DEFAULT-VALUE}).")
    private int inFlight;

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description = "Sets the duration of the baseline measurement in seconds, half before and half after"
                    + " each backup (default: ${DEFAULT-VALUE}).")
    private double seconds;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new BackupUnderLoad()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        Path data = root.resolve(
                "benchmarks/target/backup-under-load-" + ProcessHandle.current().pid());
        Path launcher = root.resolve("node-agent/bin/node-agent");
        try (ServerGroup node = new ServerGroup(ServerGroup.Kind.QUORLITE, launcher, data, 1, List.of())) {
            node.start();
            try (ClusterConnections target = new ClusterConnections(node.clientPorts())) {
                target.awaitFirstPut(60);
                measure(target, data.resolve("n1/run/admin.sock"));
            }
        }
        Files.deleteIfExists(data);
        return 0;
    }

    private void measure(ClusterConnections target, Path socket) throws Exception {
        ClosedLoop puts = new ClosedLoop(new Puts(target, keys, VALUE_BYTES));
        for (long filled = 0; filled < keys; ) {
            filled += puts.run(FILLING, 1).operations();
        }
        List<Double> lost = new ArrayList<>();
        say("%8s %8s %6s %9s %8s%n", "puts/s", "during", "lost", "seconds", "MB");
        for (int pair = 0; pair <= pairs; pair++) {
            target.compactPhysically(COMPACTION_SECONDS_MAX); // so that all backups have the same size
            LoadResult before = puts.run(inFlight, seconds / 2);
            FutureTask<Long> backup = new FutureTask<>(() -> BackupCall.receivedBytes(socket));
            long start = System.nanoTime();
            new Thread(backup, "backup").start();
            LoadResult during = puts.runUntil(inFlight, BACKUP_SECONDS_MAX, backup::isDone);
            double took = (System.nanoTime() - start) / 1e9;
            LoadResult after = puts.run(inFlight, seconds / 2);
            double without = (before.perSecond() + after.perSecond()) / 2;
            double share = 100 * (1 - during.perSecond() / without);
            say(
                    "%8.0f %8.0f %5.1f%% %9.1f %8.1f%s%n",
                    without, during.perSecond(), share, took, backup.get() / 1e6, pair == 0 ? "  (warm-up)" : "");
            if (pair > 0) {
                lost.add(share);
            }
        }
        Collections.sort(lost);
        say(
                "throughput lost, median of %d backups: %.1f%% (%.1f to %.1f)%n",
                pairs, lost.get(pairs / 2), lost.get(0), lost.get(pairs - 1));
    }

    private static void say(String format, Object... values) {
        System.out.printf(Locale.ROOT, format, values);
    }
}
