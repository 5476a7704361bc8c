package io.quorlite.benchmarks.report;

import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Formats benchmark results as Markdown table lines. A line shows the medians over the repetitions, and the median and
 * range of the ratios between Quorlite's and etcd's corresponding repetitions.
 */
public final class MarkdownTable {
    private static final String HEADER = """
            | benchmark | unit | Quorlite | BASELINE | ratio (range) | p50 ms, Quorlite | BASELINE | ratio | p99 ms, Quorlite | BASELINE | ratio | server CPU µs per item, Quorlite | BASELINE | ratio (range) | peak MB, Quorlite | BASELINE | errors, Quorlite | BASELINE |
            | --- | --- | ---: | ---: | --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | --- | ---: | ---: | ---: | ---: |""";

    private MarkdownTable() {}

    /** Returns the table's first two lines, for a comparison with the system named {@code baseline}. */
    public static String header(String baseline) {
        return HEADER.replace("BASELINE", baseline);
    }

    public static String line(Row row) {
        StringBuilder line = new StringBuilder("| ")
                .append(row.name())
                .append(" | ")
                .append(row.unit().symbol());
        both(line, row, Repetition::value, "%,.0f");
        cell(line, range(row.ratios(Repetition::value)));
        quantile(line, row, Repetition::p50Millis);
        quantile(line, row, Repetition::p99Millis);
        both(line, row, Repetition::cpuMicros, "%.1f");
        cell(line, range(row.ratios(Repetition::cpuMicros)));
        both(line, row, Repetition::peakMegabytes, "%.0f");
        for (Kind kind : Kind.values()) {
            cell(
                    line,
                    Long.toString(row.samples(kind).stream()
                            .mapToLong(Repetition::errors)
                            .sum()));
        }
        return line.append(" |").toString();
    }

    private static void quantile(StringBuilder line, Row row, ToDoubleFunction<Repetition> quantile) {
        both(line, row, quantile, "%.2f");
        cell(line, number("%.2f", row.median(Kind.QUORLITE, quantile) / row.median(Kind.ETCD, quantile)));
    }

    private static void both(StringBuilder line, Row row, ToDoubleFunction<Repetition> property, String format) {
        cell(line, number(format, row.median(Kind.QUORLITE, property)));
        cell(line, number(format, row.median(Kind.ETCD, property)));
    }

    private static void cell(StringBuilder line, String text) {
        line.append(" | ").append(text);
    }

    private static String number(String format, double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, format, value) : "–";
    }

    private static String range(double[] ratios) {
        return ratios.length == 0
                ? "–"
                : String.format(
                        Locale.ROOT,
                        "%.2f (%.2f–%.2f)",
                        ratios[ratios.length / 2],
                        ratios[0],
                        ratios[ratios.length - 1]);
    }
}
