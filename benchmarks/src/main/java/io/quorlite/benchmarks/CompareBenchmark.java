package io.quorlite.benchmarks;

import io.quorlite.benchmarks.report.BenchmarkEnvironment;
import io.quorlite.benchmarks.report.MarkdownTable;
import io.quorlite.benchmarks.report.Reports;
import io.quorlite.benchmarks.rows.ComparisonRun;
import io.quorlite.benchmarks.rows.ComparisonSettings;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.servers.ServerGroup;
import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code compare} benchmark: measures Quorlite and etcd alternately on the same disk, prints a table, and writes
 * JSON and HTML reports.
 */
@Command(name = "compare", mixinStandardHelpOptions = true, description = "Measures Quorlite and etcd side by side.")
public final class CompareBenchmark implements Callable<Integer> {
    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of(".");

    @Option(
            names = "--etcd",
            description = "Sets the path of the etcd executable. Without it, only Quorlite is measured.")
    private @Nullable Path etcd;

    @Option(
            names = "--node-agent",
            description = "Sets the node-agent launcher to measure, for example from an unpacked release archive"
                    + " (default: this checkout's).")
    private @Nullable Path nodeAgent;

    @Option(
            names = "--nodes",
            defaultValue = "1",
            description = "Sets the number of nodes in each cluster (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--rows",
            split = ";",
            paramLabel = "WORDS",
            description = "Runs only the benchmarks whose names contain one of these strings, for example 'put 1"
                    + " KiB;list' (default: all).")
    private List<String> rows = List.of("");

    @Option(
            names = "--pairs",
            defaultValue = "5",
            description =
                    "Sets the number of repetitions of each benchmark on each system (default: ${DEFAULT-VALUE}).")
    private int pairs;

    @Option(
            names = "--seconds",
            defaultValue = "2",
            description = "Sets the duration of one repetition, in seconds (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--warm-up",
            defaultValue = "120",
            description = "Limits the initial warm-up, in seconds. After half of this time, it ends as soon as the"
                    + " CPU time per put stops falling (default: ${DEFAULT-VALUE}).")
    private double warmUpSeconds;

    @Option(
            names = "--keys",
            defaultValue = "10000",
            description = "Sets the number of keys that the workloads use (default: ${DEFAULT-VALUE}).")
    private int keys;

    @Option(
            names = "--minutes",
            defaultValue = "3",
            description = "Sets how many minutes the light load of the 'ordinary day' benchmark runs before it is"
                    + " measured (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(names = "--large", description = "Also measures throughput, startup time and memory with a million keys.")
    private boolean large;

    @Option(
            names = "--dir",
            description = "Sets the directory for the servers' data (default: a new folder under target).")
    private @Nullable Path directory;

    @Option(
            names = "--out",
            description = "Sets the directory for compare.json and compare.html (default: target/compare).")
    private @Nullable Path out;

    private int groupsMade;

    public static void main(String[] arguments) {
        int status = new CommandLine(new CompareBenchmark())
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    failure.printStackTrace(command.getErr());
                    return 1;
                })
                .execute(arguments);
        System.exit(status);
    }

    @Override
    public Integer call() throws Exception {
        Path data = directory == null
                ? root.resolve(
                        "benchmarks/target/compare-" + ProcessHandle.current().pid())
                : directory;
        BenchmarkEnvironment environment =
                BenchmarkEnvironment.now(commandLine(), etcd == null ? "no etcd" : version(etcd));
        List<Row> seen = new ArrayList<>();
        Files.createDirectories(data);
        try {
            System.out.println(MarkdownTable.HEADER);
            ComparisonSettings settings =
                    new ComparisonSettings(nodes, rows, pairs, seconds, warmUpSeconds, keys, minutes, large);
            List<Kind> kinds = etcd == null ? List.of(Kind.QUORLITE) : List.of(Kind.QUORLITE, Kind.ETCD);
            new ComparisonRun((kind, tracer) -> group(data, kind, tracer), kinds, settings, row -> {
                        System.out.println(MarkdownTable.line(row));
                        seen.add(row);
                    })
                    .run();
        } finally {
            Files.deleteIfExists(data); // each group has deleted its own data
            Path folder = out == null ? root.resolve("benchmarks/target/compare") : out;
            Reports.write(folder, environment, seen);
            System.err.println("wrote compare.html and compare.json to " + folder);
        }
        return 0;
    }

    private ServerGroup group(Path data, Kind kind, List<String> tracer) throws IOException {
        Path ours = nodeAgent == null ? root.resolve("node-agent/bin/node-agent") : nodeAgent;
        Path executable = kind == Kind.QUORLITE || etcd == null ? ours : etcd;
        return new ServerGroup(kind, executable, data.resolve("group-" + groupsMade++), nodes, tracer);
    }

    private String commandLine() {
        return String.format(
                "compare%s --nodes %d --rows '%s' --pairs %d --seconds %s --keys %d --minutes %s%s",
                nodeAgent == null ? "" : " --node-agent " + nodeAgent,
                nodes,
                String.join(";", rows),
                pairs,
                seconds,
                keys,
                minutes,
                large ? " --large" : "");
    }

    private static String version(Path etcd) throws IOException {
        Process process = new ProcessBuilder(etcd.toString(), "--version").start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElse("etcd");
    }
}
