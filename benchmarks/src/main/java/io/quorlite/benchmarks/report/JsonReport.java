package io.quorlite.benchmarks.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.quorlite.benchmarks.rows.Repetition;
import io.quorlite.benchmarks.rows.Row;
import io.quorlite.benchmarks.servers.ServerGroup.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON report of the comparison with etcd, with every repetition of every measurement. Values that were not
 * measured are null.
 */
public final class JsonReport {
    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().serializeNulls().create();

    private JsonReport() {}

    private record Report(BenchmarkEnvironment circumstances, List<RowView> rows) {}

    private record RowView(
            String name, String unit, boolean moreIsBetter, List<SampleView> ours, List<SampleView> etcd) {}

    /** The JSON form of the result of one benchmark repetition. */
    public record SampleView(
            @Nullable Double value,
            @Nullable Double p50Millis,
            @Nullable Double p99Millis,
            @Nullable Double cpuMicros,
            @Nullable Double peakMegabytes,
            long errors) {}

    static String of(BenchmarkEnvironment circumstances, List<Row> rows) {
        return text(
                new Report(circumstances, rows.stream().map(JsonReport::view).toList()));
    }

    /** Serializes records, lists and maps as JSON. */
    public static String text(Object report) {
        return GSON.toJson(report);
    }

    private static RowView view(Row row) {
        return new RowView(
                row.name(),
                row.unit().symbol(),
                row.unit().moreIsBetter(),
                row.samples(Kind.QUORLITE).stream().map(JsonReport::view).toList(),
                row.samples(Kind.ETCD).stream().map(JsonReport::view).toList());
    }

    public static SampleView view(Repetition sample) {
        return new SampleView(
                finite(sample.value()),
                finite(sample.p50Millis()),
                finite(sample.p99Millis()),
                finite(sample.cpuMicros()),
                finite(sample.peakMegabytes()),
                sample.errors());
    }

    private static @Nullable Double finite(double value) {
        return Double.isFinite(value) ? value : null;
    }
}
