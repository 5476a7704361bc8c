package io.quorlite.benchmarks.soak.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import io.quorlite.benchmarks.report.BenchmarkEnvironment;
import io.quorlite.benchmarks.soak.samples.Quantity;
import io.quorlite.benchmarks.soak.samples.Recording;
import io.quorlite.benchmarks.soak.samples.Restart;
import io.quorlite.benchmarks.soak.samples.SoakSample;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of a soak run, with all samples in columns, from which the run can be evaluated again. Missing values
 * are null.
 */
public final class SoakJson {
    private static final Gson GSON = new GsonBuilder().serializeNulls().create();
    private static final double DIGITS = 1e3;

    private SoakJson() {}

    /** A soak run's environment, its request totals and, if the run was aborted, the description of the failure. */
    public record Facts(
            BenchmarkEnvironment circumstances,
            long answered,
            long refused,
            long changes,
            int backups,
            @Nullable String wrong) {}

    /** A complete run: its totals and its samples. */
    public record Run(Facts facts, Recording recording) {}

    private record Columns(
            boolean passed,
            String verdict,
            Facts facts,
            List<Restart> restarts,
            List<@Nullable Double> seconds,
            Map<String, Map<Quantity, List<@Nullable Double>>> nodes,
            Map<Quantity, List<@Nullable Double>> machine) {}

    public static String of(Run run, SoakVerdict verdict) {
        Recording recording = run.recording;
        Map<String, Map<Quantity, List<@Nullable Double>>> nodes = new TreeMap<>();
        for (int i = 0; i < recording.nodes().size(); i++) {
            Map<Quantity, List<@Nullable Double>> columns = new EnumMap<>(Quantity.class);
            for (Quantity quantity : Quantity.values()) {
                put(columns, quantity, recording.ofNode(i, quantity));
            }
            nodes.put(recording.nodes().get(i), columns);
        }
        Map<Quantity, List<@Nullable Double>> machine = new EnumMap<>(Quantity.class);
        for (Quantity quantity : Quantity.values()) {
            put(machine, quantity, recording.ofMachine(quantity));
        }
        return GSON.toJson(new Columns(
                verdict.passed(),
                verdict.summary(),
                run.facts,
                recording.marks(),
                column(recording.seconds()),
                nodes,
                machine));
    }

    private static void put(Map<Quantity, List<@Nullable Double>> columns, Quantity quantity, double[] values) {
        List<@Nullable Double> column = column(values);
        if (column.stream().anyMatch(value -> value != null)) {
            columns.put(quantity, column);
        }
    }

    private static List<@Nullable Double> column(double[] values) {
        List<@Nullable Double> column = new ArrayList<>();
        for (double value : values) {
            column.add(Double.isFinite(value) ? Math.round(value * DIGITS) / DIGITS : null);
        }
        return column;
    }

    /**
     * Parses a run.
     *
     * @throws JsonParseException if the text was not written by {@link #of}
     */
    public static Run read(String json) {
        Columns columns = GSON.fromJson(json, Columns.class);
        if (columns == null
                || Stream.of(columns.facts, columns.seconds, columns.nodes, columns.machine, columns.restarts)
                        .anyMatch(Objects::isNull)) {
            throw new JsonParseException("the JSON does not describe a soak run");
        }
        List<String> names = List.copyOf(columns.nodes.keySet());
        List<SoakSample> samples = new ArrayList<>();
        for (int i = 0; i < columns.seconds.size(); i++) {
            List<Map<Quantity, Double>> nodes = new ArrayList<>();
            for (String name : names) {
                nodes.add(row(columns.nodes.get(name), i));
            }
            Double seconds = columns.seconds.get(i);
            samples.add(new SoakSample(seconds == null ? 0 : seconds, nodes, row(columns.machine, i)));
        }
        return new Run(columns.facts, new Recording(names, samples, columns.restarts));
    }

    private static Map<Quantity, Double> row(@Nullable Map<Quantity, List<@Nullable Double>> columns, int number) {
        Map<Quantity, Double> row = new EnumMap<>(Quantity.class);
        if (columns != null) {
            columns.forEach((quantity, column) -> {
                Double value = column.get(number);
                if (value != null) {
                    row.put(quantity, value);
                }
            });
        }
        return row;
    }
}
