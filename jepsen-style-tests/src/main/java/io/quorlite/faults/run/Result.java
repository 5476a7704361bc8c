package io.quorlite.faults.run;

import io.quorlite.faults.checkers.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The verdicts and call counts of one fault-injection run. Immutable.
 *
 * @param faults the number of injected faults
 * @param down the nodes that legitimately stayed down because they detected corruption
 */
public record Result(
        Cell cell,
        List<Verdict> verdicts,
        long ok,
        long failed,
        long unknown,
        int faults,
        List<String> down,
        Path folder) {
    public Result {
        verdicts = List.copyOf(verdicts);
        down = List.copyOf(down);
    }

    /**
     * Returns INVALID if any guarantee was violated, otherwise UNKNOWN if any check was inconclusive, otherwise VALID.
     */
    public Verdict.Kind kind() {
        if (verdicts.stream().anyMatch(verdict -> verdict.kind() == Verdict.Kind.INVALID)) {
            return Verdict.Kind.INVALID;
        }
        return !verdicts.isEmpty() && verdicts.stream().allMatch(Verdict::isValid)
                ? Verdict.Kind.VALID
                : Verdict.Kind.UNKNOWN;
    }

    /** Returns the full text of every verdict. */
    public List<String> explanations() {
        return verdicts.stream().map(Verdict::explanation).toList();
    }

    /** Returns a one-line summary. */
    public String line() {
        String why = verdicts.stream()
                .filter(verdict -> !verdict.isValid())
                .map(verdict -> verdict.checker() + ": "
                        + (verdict.findings().isEmpty()
                                ? verdict.summary()
                                : verdict.findings().get(0)))
                .findFirst()
                .orElse("");
        return String.format(
                Locale.ROOT,
                "%-8s %-10s %-28s %d nodes  seed %-6d %6d ok %5d failed %4d unknown %3d faults%s%s",
                kind(),
                cell.workload().argument(),
                cell.nemesis(),
                cell.nodes(),
                cell.seed(),
                ok,
                failed,
                unknown,
                faults,
                down.isEmpty() ? "" : "  exited after detecting corruption: " + String.join(",", down),
                why.isEmpty() ? "" : "  " + (why.length() > 240 ? why.substring(0, 240) + "…" : why));
    }
}
