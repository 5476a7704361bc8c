package io.quorlite.faults.run;

import io.quorlite.faults.checkers.suite.Workload;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.faults.mutants.Mutant;
import io.quorlite.faults.mutants.Mutants;
import io.quorlite.faults.nemesis.Capabilities;
import io.quorlite.faults.nemesis.FaultKind;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code faults} command, which runs a cluster under load and injected faults, and checks the recorded history. */
@Command(
        name = "faults",
        description = "Runs a cluster under load and injected faults, and checks the recorded history for"
                + " violations of Quorlite's guarantees. A cell is one run: a workload, faults, a cluster"
                + " size, a duration and a seed.",
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:every run is VALID",
            "1:a run is INVALID or UNKNOWN, or could not be executed",
            "2:invalid command line",
            "3:paused by --pause-after; repeat the command to resume"
        })
public final class Faults implements Callable<Integer> {
    private static final int PAUSED = 3;
    private static final double NANOS_PER_MINUTE = 60e9;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(
            names = "--workload",
            defaultValue = "register",
            description = "Selects the client workload; see --list (default: ${DEFAULT-VALUE}).")
    String workload = "";

    @Option(
            names = "--nemesis",
            defaultValue = "kill-leader",
            description = "Selects the faults to inject; join several with + (default: ${DEFAULT-VALUE}).")
    String nemesis = "";

    @Option(
            names = "--nodes",
            defaultValue = "3",
            description = "Sets the number of nodes in the cluster (default: ${DEFAULT-VALUE}).")
    int nodes;

    @Option(names = "--minutes", description = "Sets the duration of load and faults, in minutes. Overrides --seconds.")
    @Nullable Double minutes;

    @Option(
            names = "--seconds",
            defaultValue = "30",
            description = "Sets the duration of load and faults, in seconds (default: ${DEFAULT-VALUE}).")
    int seconds;

    @Option(
            names = "--seed",
            description = "Sets the random seed of the requests and the fault schedule (default: random).")
    @Nullable Long seed;

    @Option(
            names = "--matrix",
            description = "Runs a predefined set of workload and fault combinations: quick, full or soak.")
    @Nullable String matrix;

    @Option(
            names = "--sample",
            paramLabel = "CELLS",
            description = "Runs only a random sample of this many combinations from --matrix. The seed determines"
                    + " the sample.")
    @Nullable Integer sample;

    @Option(
            names = "--pause-after",
            paramLabel = "MINUTES",
            description = "Starts no more runs after this many minutes. If you repeat the command, the full and"
                    + " soak matrices skip the combinations that were VALID with the same build.")
    @Nullable Double pauseAfter;

    @Option(
            names = "--jobs",
            defaultValue = "1",
            description = "Sets the number of runs that execute in parallel (default: ${DEFAULT-VALUE}).")
    int jobs;

    @Option(
            names = "--strict",
            description = "Fails, instead of skipping the run, if this machine cannot inject a fault of the matrix.")
    boolean strict;

    @Option(
            names = "--arbiter",
            description =
                    "Makes the last node an arbiter with the small profile. The runs and their results go to the subdirectory 'arbiter' of --out.")
    boolean arbiter;

    @Option(names = "--results", description = "Prints a table of the recorded results of all runs with this build.")
    boolean results;

    @Option(
            names = "--mutants",
            split = ",",
            description = "Injects the named server bugs (mutants), or all, and reports which checkers detect each.")
    List<String> mutants = List.of();

    @Option(
            names = "--list",
            description = "Lists the workloads, faults and mutants, and the faults that this machine cannot inject.")
    boolean list;

    @Option(
            names = "--launcher",
            required = true,
            description = "Sets the path of the node-agent launcher to test. bin/faults passes it.")
    Path launcher = Path.of("");

    @Option(
            names = "--out",
            defaultValue = "target/faults",
            description = "Sets the directory for the output folders of runs (default: ${DEFAULT-VALUE}).")
    Path out = Path.of("");

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Faults()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        PrintWriter print = spec.commandLine().getOut();
        if (jobs < 1) {
            throw new ParameterException(spec.commandLine(), "--jobs must be at least 1");
        }
        if (sample != null && (sample < 1 || matrix == null)) {
            throw new ParameterException(spec.commandLine(), "--sample needs --matrix and must be at least 1");
        }
        if (arbiter && !mutants.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--arbiter cannot be combined with --mutants");
        }
        out = Files.createDirectories(arbiter ? out.resolve("arbiter") : out);
        Ledger ledger = Ledger.open(out.resolve("ledger.jsonl"), Build.of(launcher));
        if (results) {
            ledger.table().forEach(print::println);
            print.flush();
            return 0;
        }
        Capabilities capabilities = Capabilities.probe(out.toAbsolutePath());
        if (list) {
            list(print, capabilities);
            return 0;
        }
        if (!Build.isPackaged(launcher)) {
            Commands.succeeds(
                    launcher.toString(), "warm-up"); // creates the CDS archive, which halves a node's start time
        }
        if (!mutants.isEmpty()) {
            return hunt(print, capabilities) ? 0 : 1;
        }
        return runAll(print, capabilities, ledger);
    }

    private int runAll(PrintWriter print, Capabilities capabilities, Ledger ledger)
            throws IOException, InterruptedException {
        CellRunner runner = new CellRunner(launcher.toAbsolutePath(), out.toAbsolutePath(), ledger, print);
        boolean passed = true;
        List<Cell> possible = new ArrayList<>();
        for (Cell cell : cells()) {
            String missing = missing(cell, capabilities);
            if (missing != null) {
                print.println("SKIPPED  " + cell + "  not supported on this machine: " + missing);
                passed &= matrix != null && !strict;
            } else if (!Matrix.isResumable(matrix) || !ledger.knowsValid(cell)) {
                possible.add(cell);
            }
        }
        print.flush();
        Duration time = pauseAfter == null ? null : Duration.ofNanos((long) (pauseAfter * NANOS_PER_MINUTE));
        passed &= runner.runAll(possible, jobs, time);
        if (runner.hasPaused()) {
            print.println("PAUSED   repeat the command to resume");
            return PAUSED;
        }
        return passed ? 0 : 1;
    }

    private boolean hunt(PrintWriter print, Capabilities capabilities) throws IOException, InterruptedException {
        MutantHunt hunt = new MutantHunt(launcher.toAbsolutePath(), out.toAbsolutePath());
        boolean allCaught = true;
        List<MutantHunt.Catch> caught = new ArrayList<>();
        for (Mutant mutant : chosenMutants()) {
            Cell cell = Cell.of(mutant.workload(), mutant.nemesis(), mutant.nodes(), mutant.seconds(), firstSeed());
            String missing = missing(cell, capabilities);
            if (missing != null) {
                print.println("SKIPPED  " + mutant.name() + "  not supported on this machine: " + missing);
                continue;
            }
            try {
                MutantHunt.Catch found = hunt.hunt(mutant, firstSeed());
                caught.add(found);
                allCaught &= found.isCaught();
                print.println(found.line());
                print.println("         " + found.finding());
            } catch (IOException | RuntimeException | AssertionError e) {
                allCaught = false;
                print.println("BROKEN   " + mutant.name() + "  " + e);
            }
            print.flush();
        }
        print.println();
        print.println("| mutant | bug | workload, faults | detected by | seed | attempts | time |");
        print.println("| --- | --- | --- | --- | --- | --- | --- |");
        caught.forEach(found -> print.println(found.row()));
        print.flush();
        return allCaught;
    }

    private List<Mutant> chosenMutants() {
        try {
            return mutants.equals(List.of("all"))
                    ? Mutants.all()
                    : mutants.stream().map(Mutants::named).toList();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage() + "; see --list", e);
        }
    }

    private long firstSeed() {
        return seed == null ? System.nanoTime() % 1_000_000 : seed;
    }

    private List<Cell> cells() {
        long from = firstSeed();
        int time = minutes == null ? seconds : (int) Math.max(1, Math.round(minutes * 60));
        try {
            List<Cell> cells = matrix == null
                    ? List.of(Cell.of(workload, nemesis, nodes, time, from))
                    : sample == null ? Matrix.of(matrix, from) : Matrix.sample(matrix, from, sample);
            return arbiter ? cells.stream().map(Cell::withArbiter).toList() : cells;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage() + "; see --list", e);
        }
    }

    private static @Nullable String missing(Cell cell, Capabilities capabilities) {
        return cell.faults().stream()
                .map(fault -> fault.missing(capabilities))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static void list(PrintWriter print, Capabilities capabilities) {
        print.println("workloads:");
        for (Workload workload : Workload.values()) {
            print.println("  " + workload.argument());
        }
        print.println("faults:");
        for (FaultKind fault : FaultKind.values()) {
            String missing = fault.missing(capabilities);
            print.printf(
                    Locale.ROOT,
                    "  %-20s%s%n",
                    fault.argument(),
                    missing == null ? "" : "not supported on this machine: " + missing);
        }
        print.println("mutants:");
        for (Mutant mutant : Mutants.all()) {
            print.printf(Locale.ROOT, "  %-26s%s%n", mutant.name(), mutant.does());
        }
        print.flush();
    }
}
