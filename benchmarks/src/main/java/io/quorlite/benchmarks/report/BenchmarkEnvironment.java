package io.quorlite.benchmarks.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/**
 * The command, machine and software versions of a benchmark run, for its report.
 *
 * @param load the machine's one-minute load average at the start
 */
public record BenchmarkEnvironment(String command, String date, int processors, String load, String java, String etcd) {
    public static BenchmarkEnvironment now(String command, String etcd) {
        return new BenchmarkEnvironment(
                command,
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                Runtime.getRuntime().availableProcessors(),
                loadAverage(),
                Runtime.version().toString(),
                etcd);
    }

    private static String loadAverage() {
        try {
            return Files.readString(Path.of("/proc/loadavg")).split(" ")[0];
        } catch (IOException e) {
            return "unknown";
        }
    }

    String sentence() {
        return String.format(
                Locale.ROOT,
                "%s · %s · %d cores, load %s at the start · Java %s · %s",
                command,
                date,
                processors,
                load,
                java,
                etcd);
    }
}
