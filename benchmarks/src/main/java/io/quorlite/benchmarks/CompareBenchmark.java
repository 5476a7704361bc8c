package io.quorlite.benchmarks;

import io.quorlite.benchmarks.headline.Headline;
import io.quorlite.benchmarks.headline.HeadlineScenario;
import io.quorlite.benchmarks.headline.HeadlineSettings;
import io.quorlite.benchmarks.headline.HeadlineSettings.LargeData;
import io.quorlite.benchmarks.headline.IdleWear;
import io.quorlite.benchmarks.report.BenchmarkEnvironment;
import io.quorlite.benchmarks.report.MarkdownTable;
import io.quorlite.benchmarks.report.Reports;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.servers.LauncherOption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * The {@code compare} benchmark: measures Quorlite and etcd alternately on the same disk, prints a table, and writes
 * JSON and HTML reports.
 */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description = {
            "Measures Quorlite and etcd side by side.",
            "Runs the headline benchmark: Kubernetes' requests from etcd's Go client, on three nodes with mutual TLS. That takes about 12 minutes for each pair, and needs Go and openssl."
        })
public final class CompareBenchmark implements Callable<Integer> {

    /** The launcher's variables that change the results, and so belong to the recorded command line. */
    private static final List<String> LAUNCHER_VARIABLES = List.of(
            "NODE_AGENT_PROFILE",
            "NODE_AGENT_HEAP",
            "NODE_AGENT_JAVA_OPTIONS",
            "NODE_AGENT_REQUESTS_USAGE_COUNTERS",
            "NODE_AGENT_REQUESTS_SLOW_THRESHOLD");

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of(".");

    @Option(
            names = "--etcd",
            description = "Sets the etcd executable to measure (default: Debian's, which .ci/install-etcd unpacks).")
    private @Nullable Path etcd;

    @Option(
            names = "--scenario",
            description =
                    "Selects a variant of the headline benchmark: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private HeadlineScenario scenario = HeadlineScenario.HEADLINE;

    @Option(
            names = "--kine",
            description = "Sets the kine executable, which --scenario kine requires and --scenario wear accepts.")
    private @Nullable Path kine;

    @Option(
            names = "--kube-apiserver",
            description =
                    "Sets the executable for --scenario apiserver or wear (default: the one on the path). For wear,"
                            + " kube-controller-manager and kube-scheduler must be beside it.")
    private Path apiServer = Path.of("kube-apiserver");

    @Option(names = "--without-etcd", description = "Leaves etcd out, so that only Quorlite is measured.")
    private boolean withoutEtcd;

    @Option(
            names = "--members",
            description = "Sets the size of the cluster before the join, for --scenario scale or join (default:"
                    + " ${DEFAULT-VALUE}).")
    private int members = 3;

    @Option(
            names = "--value-bytes",
            description = "Sets the size of a value, for --scenario scale or join (default: ${DEFAULT-VALUE}).")
    private int valueBytes = 4_000;

    /** The etcd that the launcher found. Without any etcd, only Quorlite is measured. */
    @Option(names = "--default-etcd", hidden = true)
    private @Nullable Path defaultEtcd;

    @Mixin
    private final LauncherOption nodeAgent = new LauncherOption();

    @Option(
            names = "--pairs",
            defaultValue = "5",
            description =
                    "Sets the number of repetitions of each benchmark on each system (default: ${DEFAULT-VALUE}).")
    private int pairs;

    @Option(
            names = "--keys",
            description = "Sets the number of keys, for --scenario scale or join (default: ${DEFAULT-VALUE}).")
    private int keys = 2_000_000;

    @Option(
            names = "--minutes",
            description = "Sets how many minutes --scenario wear counts (default: ${DEFAULT-VALUE}).")
    private int minutes = 15;

    @Option(
            names = "--dir",
            description = "Sets the directory for the servers' data (default: a new folder under target).")
    private @Nullable Path directory;

    @Option(
            names = "--out",
            description = "Sets the directory for compare.json and compare.html (default: target/compare).")
    private @Nullable Path out;

    @Spec
    private @Nullable CommandSpec spec;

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
        checkOptions();
        if (etcd == null && !withoutEtcd && scenario != HeadlineScenario.KINE) {
            etcd = defaultEtcd;
        }
        Path data = directory == null
                ? root.resolve(
                        "benchmarks/target/compare-" + ProcessHandle.current().pid())
                : directory;
        BenchmarkEnvironment environment = BenchmarkEnvironment.now(commandLine(), versions());
        List<Row> seen = new ArrayList<>();
        Files.createDirectories(data);
        try {
            System.out.println(MarkdownTable.header(scenario.baselineName()));
            Consumer<Row> finished = row -> {
                System.out.println(MarkdownTable.line(row));
                seen.add(row);
            };
            HeadlineSettings settings = new HeadlineSettings(
                    scenario,
                    launcher(),
                    etcd,
                    kine,
                    apiServer,
                    new LargeData(members, keys, valueBytes),
                    Duration.ofMinutes(minutes));
            new Headline(root.resolve("benchmarks"), settings, data).run(pairs, finished);
        } finally {
            Files.deleteIfExists(data); // each group has deleted its own data
            Path folder = out == null ? root.resolve("benchmarks/target/compare") : out;
            Reports.write(folder, environment, scenario.baselineName(), seen);
            System.err.println("wrote compare.html and compare.json to " + folder);
        }
        return 0;
    }

    private Path launcher() {
        return nodeAgent.in(root);
    }

    private ParseResult arguments() {
        return Objects.requireNonNull(spec).commandLine().getParseResult();
    }

    private boolean hasLargeData() {
        return scenario == HeadlineScenario.SCALE || scenario == HeadlineScenario.JOIN;
    }

    private boolean isWear() {
        return scenario == HeadlineScenario.WEAR;
    }

    private boolean hasApiServer() {
        return scenario == HeadlineScenario.APISERVER || isWear();
    }

    /** Rejects the options that the selected benchmark would ignore. */
    private void checkOptions() {
        allowOnlyIf(isWear(), "--minutes", "with --scenario wear");
        for (String option : List.of("--keys", "--members", "--value-bytes")) {
            allowOnlyIf(hasLargeData(), option, "with --scenario scale or join");
        }
        allowOnlyIf(scenario == HeadlineScenario.KINE || isWear(), "--kine", "with --scenario kine or wear");
        allowOnlyIf(
                scenario != HeadlineScenario.KINE && !withoutEtcd,
                "--etcd",
                "without --scenario kine and --without-etcd");
        allowOnlyIf(hasApiServer(), "--kube-apiserver", "with --scenario apiserver or wear");
        if (members < 1) {
            throw usageError("--members is " + members + "; use 1 or more");
        }
        long period = IdleWear.COMPACTION_INTERVAL.toMinutes();
        if (isWear() && (minutes <= 0 || minutes % period != 0)) {
            throw usageError("--minutes must cover whole compaction intervals; use a positive multiple of " + period);
        }
        if (scenario == HeadlineScenario.KINE && kine == null) {
            throw usageError("--scenario kine needs a kine executable; add --kine PATH");
        }
    }

    private void allowOnlyIf(boolean applies, String option, String condition) {
        if (!applies && arguments().hasMatchedOption(option)) {
            throw usageError(option + " does not apply to the selected benchmark; use it " + condition);
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }

    private String commandLine() {
        String variables = LAUNCHER_VARIABLES.stream()
                .filter(name -> System.getenv(name) != null)
                .map(name -> name + "='" + System.getenv(name) + "' ")
                .collect(Collectors.joining());
        String common = variables + "compare" + nodeAgent.option() + " --pairs " + pairs;
        return common + " --scenario " + scenario
                + (hasLargeData() ? " --members " + members + " --keys " + keys + " --value-bytes " + valueBytes : "")
                + (isWear() ? " --minutes " + minutes : "");
    }

    private String versions() throws IOException {
        List<String> versions = new ArrayList<>();
        if (etcd != null) {
            versions.add(version(etcd));
        }
        if (kine != null) {
            versions.add(version(kine));
        }
        if (versions.isEmpty()) {
            versions.add("no etcd");
        }
        if (hasApiServer()) {
            versions.add(version(apiServer));
        }
        return String.join(", ", versions);
    }

    private String version(Path program) throws IOException {
        Process process;
        try {
            process = new ProcessBuilder(program.toString(), "--version").start();
        } catch (IOException e) {
            throw usageError(e.getMessage() + "; install the program, or pass its path");
        }
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElse(program.toString());
    }
}
