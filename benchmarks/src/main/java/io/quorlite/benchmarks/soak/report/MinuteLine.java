package io.quorlite.benchmarks.soak.report;

import io.quorlite.benchmarks.soak.samples.Quantity;
import io.quorlite.benchmarks.soak.samples.Recording;
import io.quorlite.benchmarks.soak.samples.SoakSample;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the one-line status for the last minute of a soak run. */
public final class MinuteLine {
    private static final double MINUTE = 60;

    private MinuteLine() {}

    /**
     * Returns the status line.
     *
     * @param perSecond the rate of successful requests
     * @param news the restarts and kills during that minute
     */
    public static String of(Recording recording, double seconds, double perSecond, List<String> news) {
        List<SoakSample> minute = recording.samples().stream()
                .filter(sample -> sample.seconds() > seconds - MINUTE)
                .toList();
        return String.format(
                Locale.ROOT,
                "%4.0f min  %3.0f/s  write %s ms  read %s ms  memory %s MB  files %s  threads %s  disk %s MB%s",
                seconds / 60,
                perSecond,
                latency(minute, Quantity.WRITE_P50, Quantity.WRITE_P99),
                latency(minute, Quantity.READ_P50, Quantity.READ_P99),
                each(minute, node -> node.get(Quantity.RESIDENT)),
                each(minute, node -> node.get(Quantity.DESCRIPTORS)),
                each(minute, node -> node.get(Quantity.THREADS)),
                each(minute, MinuteLine::disk),
                news.isEmpty() ? "" : "  " + String.join("; ", news));
    }

    private static Double disk(Map<Quantity, Double> node) {
        return node.getOrDefault(Quantity.DATABASE, 0.0)
                + node.getOrDefault(Quantity.LOG, 0.0)
                + node.getOrDefault(Quantity.BACKUPS, 0.0)
                + node.getOrDefault(Quantity.STAGING, 0.0)
                + node.getOrDefault(Quantity.OTHER, 0.0);
    }

    /** Formats the p50 and p99 latencies, each as the median over all nodes and over the samples in {@code minute}. */
    private static String latency(List<SoakSample> minute, Quantity p50, Quantity p99) {
        return String.format(Locale.ROOT, "%.1f/%.1f", median(minute, p50), median(minute, p99));
    }

    private static double median(List<SoakSample> minute, Quantity quantity) {
        double[] values = minute.stream()
                .flatMap(sample -> sample.nodes().stream())
                .filter(node -> node.containsKey(quantity))
                .mapToDouble(node -> node.get(quantity))
                .sorted()
                .toArray();
        return values.length == 0 ? Double.NaN : values[values.length / 2];
    }

    private interface OfNode {
        @Nullable Double value(Map<Quantity, Double> node);
    }

    /** Formats each node's value in the latest sample. */
    private static String each(List<SoakSample> minute, OfNode value) {
        if (minute.isEmpty()) {
            return "–";
        }
        return minute.get(minute.size() - 1).nodes().stream()
                .map(value::value)
                .map(number -> number == null ? "–" : String.format(Locale.ROOT, "%.0f", number))
                .collect(Collectors.joining(" "));
    }
}
