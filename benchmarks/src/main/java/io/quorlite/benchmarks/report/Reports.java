package io.quorlite.benchmarks.report;

import io.quorlite.benchmarks.rows.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes the report files {@code compare.json} and {@code compare.html}. */
public final class Reports {
    private Reports() {}

    public static void write(Path folder, BenchmarkEnvironment circumstances, String baseline, List<Row> rows)
            throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("compare.json"), JsonReport.of(circumstances, rows));
        Files.writeString(folder.resolve("compare.html"), BenchmarkReport.of(circumstances, baseline, rows));
    }
}
