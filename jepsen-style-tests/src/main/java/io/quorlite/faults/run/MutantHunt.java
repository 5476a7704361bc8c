package io.quorlite.faults.run;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.mutants.Mutant;
import io.quorlite.faults.mutants.MutantAgent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Verifies that the harness detects a mutant (a deliberately injected server bug). It runs the mutant's workload and
 * faults with up to three seeds, until a checker reports INVALID. Immutable.
 */
public final class MutantHunt {
    private static final int TRIES_MAX = 3;
    /**
     * The checkers that fail on a timeout. Their INVALID verdicts do not count as detecting the injected bug: these
     * runs use short timeouts, which a busy machine alone can exceed.
     */
    private static final Set<String> TIMEOUT_VERDICTS = Set.of("recovery", "final-reads", "settling");

    private final Path launcher;
    private final Path out;

    /**
     * Creates a runner for mutants.
     *
     * @param out the parent of the runs' output folders
     */
    public MutantHunt(Path launcher, Path out) {
        this.launcher = launcher;
        this.out = out;
    }

    /**
     * The result of testing whether the checkers detect one injected bug (a mutant).
     *
     * @param checkers the checkers that reported INVALID; empty if the bug went undetected
     * @param cell the parameters of the last run
     * @param millis the time from the start of the first run to the verdict
     */
    public record Catch(Mutant mutant, Cell cell, List<String> checkers, int tries, long millis, String finding) {
        public Catch {
            checkers = List.copyOf(checkers);
        }

        public boolean isCaught() {
            return !checkers.isEmpty();
        }

        /** Returns a one-line summary. */
        public String line() {
            return String.format(
                    Locale.ROOT,
                    "%-8s %-24s %-10s %-17s seed %-5d %d attempts %5.1f s  %s",
                    isCaught() ? "CAUGHT" : "ESCAPED",
                    mutant.name(),
                    cell.workload().argument(),
                    cell.nemesis(),
                    cell.seed(),
                    tries,
                    millis / 1e3,
                    String.join(", ", checkers));
        }

        /** Returns this result as a row of the README's Markdown table of mutants. */
        public String row() {
            return String.format(
                    Locale.ROOT,
                    "| `%s` | %s | %s, %s | %s | %d | %d | %.0f s |",
                    mutant.name(),
                    mutant.does(),
                    cell.workload().argument(),
                    cell.nemesis(),
                    String.join(", ", checkers),
                    cell.seed(),
                    tries,
                    millis / 1e3);
        }
    }

    /**
     * Runs a mutant until it is detected or the attempts run out.
     *
     * @throws IllegalStateException if the mutant could not be injected and must be updated to match the server
     */
    public Catch hunt(Mutant mutant, long seed) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (int tries = 1; ; tries++) {
            Cell cell =
                    Cell.of(mutant.workload(), mutant.nemesis(), mutant.nodes(), mutant.seconds(), seed + tries - 1);
            Path folder = Folders.fresh(out.resolve("mutant-" + mutant.name() + "-" + cell.seed()));
            Result result = Run.of(cell, mutant, launcher, folder);
            requireChanged(mutant, folder);
            List<Verdict> invalid = result.verdicts().stream()
                    .filter(verdict ->
                            verdict.kind() == Verdict.Kind.INVALID && !TIMEOUT_VERDICTS.contains(verdict.checker()))
                    .toList();
            Folders.remove(folder.resolve("data"));
            if (!invalid.isEmpty() || tries == TRIES_MAX) {
                return new Catch(
                        mutant,
                        cell,
                        invalid.stream().map(Verdict::checker).distinct().toList(),
                        tries,
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin),
                        invalid.isEmpty() ? "" : invalid.get(0).findings().get(0));
            }
        }
    }

    /**
     * Verifies from the nodes' logs that the Java agent modified all of the mutant's target classes. Otherwise the bug
     * was not injected, and the run's result is meaningless.
     */
    private static void requireChanged(Mutant mutant, Path folder) throws IOException {
        List<String> agentLines = new ArrayList<>();
        try (Stream<Path> logs = Files.walk(folder.resolve("logs"))) {
            for (Path log : logs.filter(Files::isRegularFile).toList()) {
                // a killed node may leave a truncated UTF-8 character
                Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                        .filter(line -> line.startsWith(MutantAgent.CHANGED) || line.startsWith(MutantAgent.FAILED))
                        .forEach(agentLines::add);
            }
        }
        boolean changed = mutant.types().stream().allMatch(type -> agentLines.contains(MutantAgent.CHANGED + type));
        if (!changed || agentLines.stream().anyMatch(line -> line.startsWith(MutantAgent.FAILED))) {
            throw new IllegalStateException("mutant " + mutant.name()
                    + " was not injected into any node, or only in part; the Java agent logged: " + agentLines);
        }
    }
}
