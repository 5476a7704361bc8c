package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.report.BenchmarkEnvironment;
import io.quorlite.benchmarks.report.JsonReport;
import io.quorlite.benchmarks.report.JsonReport.SampleView;
import io.quorlite.benchmarks.servers.LauncherOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code sql} benchmark: measures Quorlite's SQL databases, plain SQLite and dqlite alternately on the same disk.
 */
@Command(
        name = "sql",
        mixinStandardHelpOptions = true,
        description = "Compares SQL performance of a three-node Quorlite cluster with plain SQLite and dqlite.")
public final class Sql implements Callable<Integer> {
    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of(".");

    @Mixin
    private final LauncherOption launcher = new LauncherOption();

    @Option(
            names = "--dqlite",
            description = "Sets the path of the dqlite server that .ci/install-dqlite builds. Without it, dqlite is"
                    + " not measured.")
    private @Nullable Path dqlite;

    @Option(
            names = "--no-dqlite",
            hidden = true,
            description = "Gives the reason why dqlite is not measured, for the report.")
    private String noDqlite = "--dqlite was not given";

    @Option(
            names = "--rows",
            split = ";",
            paramLabel = "WORDS",
            description = "Runs only the benchmarks whose names contain one of these strings, for example"
                    + " 'insert;scan' (default: all).")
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
            defaultValue = "60",
            description =
                    "Sets the duration of the warm-up writes to Quorlite, in seconds (default: ${DEFAULT-VALUE}).")
    private double warmUpSeconds;

    @Option(
            names = "--update-seconds",
            defaultValue = "10",
            description = "Sets the duration of the long UPDATE during which put latency is measured, in seconds"
                    + " (default: ${DEFAULT-VALUE}).")
    private double updateSeconds;

    @Option(
            names = "--dir",
            description = "Sets the directory for the data of all systems (default: a new folder under target).")
    private @Nullable Path directory;

    @Option(names = "--out", description = "Sets the directory for sql.json (default: target/sql).")
    private @Nullable Path out;

    public static void main(String[] arguments) {
        int status = new CommandLine(new Sql())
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
                        "benchmarks/target/sql-" + ProcessHandle.current().pid())
                : directory;
        SqlSettings settings =
                new SqlSettings(launcher.in(root), dqlite, data, rows, pairs, seconds, warmUpSeconds, updateSeconds);
        BenchmarkEnvironment circumstances = BenchmarkEnvironment.now(commandLine(), "");
        List<SqlRow> seen = new ArrayList<>();
        Files.createDirectories(data);
        try {
            System.out.println(SqlTable.HEADER);
            new SqlComparison(settings, row -> {
                        System.out.println(SqlTable.line(row));
                        seen.add(row);
                    })
                    .run();
        } finally {
            System.out.println("\ndqlite: " + dqliteVersion());
            Files.deleteIfExists(data); // each system under test has deleted its own data
            Path folder = out == null ? root.resolve("benchmarks/target/sql") : out;
            Files.createDirectories(folder);
            Files.writeString(folder.resolve("sql.json"), json(circumstances, seen));
            System.err.println("wrote sql.json to " + folder);
        }
        return 0;
    }

    private String json(BenchmarkEnvironment circumstances, List<SqlRow> seen) throws IOException {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("command", circumstances.command());
        report.put("date", circumstances.date());
        report.put("processors", circumstances.processors());
        report.put("load", circumstances.load());
        report.put("java", circumstances.java());
        report.put("dqlite", dqliteVersion());
        report.put("rows", seen.stream().map(Sql::view).toList());
        return JsonReport.text(report);
    }

    private static Map<String, Object> view(SqlRow row) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("name", row.name());
        view.put("unit", row.unit().symbol());
        view.put("goals", row.goals().stream().map(goal -> goal.verdict(row)).toList());
        for (SystemUnderTest contestant : SystemUnderTest.values()) {
            List<SampleView> samples =
                    row.of(contestant).stream().map(JsonReport::view).toList();
            view.put(contestant.title().toLowerCase(Locale.ROOT), samples);
        }
        return view;
    }

    private String dqliteVersion() throws IOException {
        return dqlite == null
                ? "not measured: " + noDqlite
                : "Debian's package "
                        + Files.readString(dqlite.resolveSibling("version")).strip();
    }

    private String commandLine() {
        return String.format(
                "sql%s --rows '%s' --pairs %d --seconds %s --warm-up %s --update-seconds %s",
                launcher.option(), String.join(";", rows), pairs, seconds, warmUpSeconds, updateSeconds);
    }
}
