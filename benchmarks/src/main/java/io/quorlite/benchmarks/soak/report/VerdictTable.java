package io.quorlite.benchmarks.soak.report;

import io.quorlite.benchmarks.soak.judge.LeakFinding;
import io.quorlite.benchmarks.soak.judge.Trend;
import io.quorlite.benchmarks.soak.samples.Quantity;
import java.util.List;
import java.util.Locale;

/**
 * Formats the leak check of a soak run as a Markdown table. For each node and measured quantity, it shows the final
 * level and the change per hour.
 */
public final class VerdictTable {
    private VerdictTable() {}

    /**
     * Returns the table, followed by the verdict.
     *
     * @param nodes the nodes' names
     */
    public static String of(SoakVerdict verdict, List<String> nodes) {
        StringBuilder table = new StringBuilder("| | " + String.join(" | ", nodes) + " |\n| --- |");
        nodes.forEach(node -> table.append(" ---: |"));
        for (Quantity quantity : Quantity.values()) {
            List<LeakFinding> findings = verdict.findings().stream()
                    .filter(finding -> finding.quantity() == quantity)
                    .toList();
            if (!findings.isEmpty()) {
                String unit = quantity.unit().isEmpty() ? "" : ", " + quantity.unit();
                table.append("\n| ").append(quantity.title()).append(unit).append(" |");
                findings.forEach(
                        finding -> table.append(' ').append(cell(finding)).append(" |"));
            }
        }
        return table.append("\n\n").append(verdict.summary()).toString();
    }

    private static String cell(LeakFinding finding) {
        if (finding.rise().isEmpty()) {
            return "–";
        }
        Trend rise = finding.rise().get();
        return String.format(
                Locale.ROOT, "%.1f (%+.1f/h)%s", rise.last(), rise.perHour(), finding.rises() ? " **rises**" : "");
    }
}
