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
 * A JSON lines file with the result of every cell. It lets a long matrix resume without rerunning cells that are
 * already VALID with the current build. Not thread-safe.
 */
final class Ledger {
    private static final Gson GSON = new Gson();

    /** The result of one run. */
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
     * Loads the ledger, which is empty if the file does not exist.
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

    /** Returns whether the cell was VALID with this build, with any seed. */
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
                result.down().isEmpty() ? "" : "refused to serve: " + String.join(",", result.down()));
        entries.add(entry);
        Files.writeString(file, GSON.toJson(entry) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Returns a Markdown table of each cell's last run with this build, followed by totals. */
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
