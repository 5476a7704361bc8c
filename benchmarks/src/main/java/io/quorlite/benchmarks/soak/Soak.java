package io.quorlite.benchmarks.soak;

import com.google.gson.JsonParseException;
import io.quorlite.benchmarks.report.BenchmarkEnvironment;
import io.quorlite.benchmarks.soak.cluster.Leak;
import io.quorlite.benchmarks.soak.judge.LeakDetector;
import io.quorlite.benchmarks.soak.report.SoakJson;
import io.quorlite.benchmarks.soak.report.SoakPlot;
import io.quorlite.benchmarks.soak.report.SoakVerdict;
import io.quorlite.benchmarks.soak.report.VerdictTable;
import io.quorlite.benchmarks.soak.traffic.AbortSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code soak} command: runs hours of Kubernetes-like traffic on three nodes while restarting, killing and backing
 * them up, and fails on resource leaks or wrong responses.
 */
@Command(
        name = "soak",
        mixinStandardHelpOptions = true,
        description = {
            "Runs three nodes under the steady traffic of a small Kubernetes cluster. Fails if"
                    + " memory, file descriptors, threads, disk use or latency keep growing, or if any response"
                    + " is wrong.",
            "",
            LeakDetector.RULE,
            "",
            "Ctrl-C stops the nodes and evaluates the samples so far. The exit code is 0 if the run"
                    + " passed, and 1 if it failed."
        })
public final class Soak implements Callable<Integer> {
    private static final int HOURS_MAX = 1_000;
    private static final int RATE_MAX = 1_000;

    private final AbortSignal abortSignal = new AbortSignal();

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of(".");

    @Option(
            names = "--hours",
            defaultValue = "1",
            description = "Sets the duration in hours, such as 8 or 0.1 (default: ${DEFAULT-VALUE}).")
    private double hours;

    @Option(
            names = "--rate",
            defaultValue = "60",
            description = "Sets the number of requests per second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--leak",
            defaultValue = "NONE",
            description = "Injects a resource leak into the second node, to verify that the test detects it:"
                    + " ${COMPLETION-CANDIDATES}.")
    private Leak leak = Leak.NONE;

    @Option(
            names = "--again",
            paramLabel = "FILE",
            description = "Evaluates and plots the run that is saved in this soak.json, instead of starting a new run.")
    private @Nullable Path again;

    @Option(
            names = "--dir",
            description = "Sets the directory for the nodes' data (default: a new folder under target).")
    private @Nullable Path directory;

    @Option(
            names = "--out",
            description = "Sets the directory for soak.json, soak.svg and the nodes' logs (default: target/soak).")
    private @Nullable Path out;

    public static void main(String[] arguments) {
        Soak soak = new Soak();
        CompletableFuture<Integer> status = new CompletableFuture<>();
        // On Ctrl-C, end the run as if its time were up, and exit after the result has been reported.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (!status.isDone()) {
                System.out.println("interrupted; evaluating the samples so far");
            }
            soak.abortSignal.stop();
            Runtime.getRuntime().halt(status.join());
        }));
        CommandLine command = new CommandLine(soak)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((failure, commandLine, parsed) -> {
                    failure.printStackTrace(commandLine.getErr());
                    return 1;
                });
        status.complete(command.execute(arguments));
        System.exit(status.join());
    }

    @Override
    public Integer call() throws Exception {
        if (!(hours > 0 && hours <= HOURS_MAX)) {
            throw usageError("--hours must be more than 0 and at most " + HOURS_MAX + ", such as 8 or 0.1");
        }
        if (rate < 1 || rate > RATE_MAX) {
            throw usageError("--rate must be between 1 and " + RATE_MAX);
        }
        Path target = root.resolve("benchmarks/target");
        Path results = out == null ? target.resolve("soak") : out;
        SoakJson.Run run;
        try {
            run = again == null ? run(directory == null ? target : directory, results) : read(again);
        } catch (IOException e) {
            if (!abortSignal.isRaised()) {
                throw e;
            }
            System.out.println("the run was stopped before there were samples to evaluate");
            return 1;
        }
        SoakVerdict verdict = new SoakVerdict(run.facts().wrong(), LeakDetector.findings(run.recording()));
        report(results, run, verdict);
        return verdict.passed() ? 0 : 1;
    }

    private SoakJson.Run run(Path parent, Path results) throws IOException, InterruptedException {
        String commandLine = String.format(Locale.ROOT, "soak --hours %s --rate %d", hours, rate);
        // Use a dedicated directory, because everything in it is deleted at the end.
        Path data = parent.resolve("soak-" + ProcessHandle.current().pid());
        return new SoakRun(root.resolve("node-agent/bin/node-agent"), data, results, abortSignal)
                .run(new Schedule(hours * 3600), rate, leak, BenchmarkEnvironment.now(commandLine, "no etcd"));
    }

    private SoakJson.Run read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw usageError("file not found: " + file);
        }
        try {
            return SoakJson.read(Files.readString(file));
        } catch (JsonParseException e) {
            throw usageError(file + " is not a valid soak.json file");
        }
    }

    private CommandLine.ParameterException usageError(String why) {
        return new CommandLine.ParameterException(new CommandLine(this), why);
    }

    private static void report(Path folder, SoakJson.Run run, SoakVerdict verdict) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("soak.json"), SoakJson.of(run, verdict));
        Files.writeString(folder.resolve("soak.svg"), SoakPlot.of(run.recording()));
        SoakJson.Facts facts = run.facts();
        System.out.printf(
                Locale.ROOT,
                "%n%s%n%,d requests succeeded, %,d failed or were dropped, %,d key changes checked on"
                        + " every watch, %d restarts, %d backups verified%n",
                VerdictTable.of(verdict, run.recording().nodes()),
                facts.answered(),
                facts.refused(),
                facts.changes(),
                run.recording().marks().size(),
                facts.backups());
        System.out.println("wrote soak.svg, soak.json and the nodes' logs to " + folder);
    }
}
