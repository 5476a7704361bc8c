package io.quorlite.faults.run;

import com.google.gson.Gson;
import io.quorlite.faults.checkers.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A JSON lines file with the result of every fault-injection run. It lets a long test matrix resume without repeating
 * the workload and fault combinations that are already VALID with the current build. Not thread-safe.
 */
final class Ledger {
    private static final Gson GSON = new Gson();

    /** The parameters and the result of one fault-injection run, stored as one line of the file. */
    record Entry(
            String build,
            String date,
            String workload,
            String nemesis,
            int nodes,
            int seconds,
            long seed,
            String verdict,
            long ok,
            long failed,
            long unknown,
            int faults,
            String remark) {
        String cell() {
            return workload + " " + nemesis + " " + nodes;
        }

        boolean isValid() {
            return verdict.equals(Verdict.Kind.VALID.name());
        }
    }

    private final Path file;
    private final String build;
    private final List<Entry> entries = new ArrayList<>();

    private Ledger(Path file, String build) {
        this.file = file;
        this.build = build;
    }

    /**
     * Loads the results of earlier runs from {@code file}; there are none if it does not exist.
     *
     * @param build the fingerprint of the current build
     */
    static Ledger open(Path file, String build) throws IOException {
        Ledger ledger = new Ledger(file, build);
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                ledger.entries.add(GSON.fromJson(line, Entry.class));
            }
        }
        return ledger;
    }

    /**
     * Returns whether this combination of workload, faults and cluster size has had a VALID run with the current build,
     * with any seed.
     */
    boolean knowsValid(Cell cell) {
        return entries.stream()
                .anyMatch(entry -> entry.build().equals(build)
                        && entry.isValid()
                        && entry.cell().equals(of(cell)));
    }

    void add(Result result) throws IOException {
        Cell cell = result.cell();
        Entry entry = new Entry(
                build,
                LocalDate.now().toString(),
                cell.workload().argument(),
                cell.nemesis(),
                cell.nodes(),
                cell.seconds(),
                cell.seed(),
                result.kind().name(),
                result.ok(),
                result.failed(),
                result.unknown(),
                result.faults(),
                result.down().isEmpty() ? "" : "exited after detecting corruption: " + String.join(",", result.down()));
        entries.add(entry);
        Files.writeString(file, GSON.toJson(entry) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /**
     * Returns a Markdown table with the last result, for the current build, of each combination of workload, faults and
     * cluster size, followed by totals.
     */
    List<String> table() {
        Map<String, Entry> last = new LinkedHashMap<>();
        entries.stream().filter(entry -> entry.build().equals(build)).forEach(entry -> last.put(entry.cell(), entry));
        List<Entry> bySeed = new ArrayList<>(last.values());
        bySeed.sort(Comparator.comparingLong(Entry::seed));
        return new ResultsTable(bySeed).lines(build);
    }

    private static String of(Cell cell) {
        return cell.workload().argument() + " " + cell.nemesis() + " " + cell.nodes();
    }
}
