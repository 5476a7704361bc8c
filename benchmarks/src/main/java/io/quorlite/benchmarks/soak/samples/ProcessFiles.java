package io.quorlite.benchmarks.soak.samples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a process's resource use from {@code /proc} and from its GC log. */
final class ProcessFiles {
    private static final Pattern FULL_COLLECTION = Pattern.compile("Pause Full .*->(\\d+)M\\(");
    private static final double MEGABYTE_IN_KILOBYTES = 1000 / 1.024;

    private ProcessFiles() {}

    /**
     * Adds the process's memory, thread count, file descriptor count and heap size to {@code values}. Stops early if
     * the process has exited.
     */
    static void read(long pid, Path gcLog, Map<Quantity, Double> values) {
        Path process = Path.of("/proc/" + pid);
        try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            String status = Files.readString(process.resolve("status"));
            values.put(Quantity.RESIDENT, field(status, "VmRSS") / MEGABYTE_IN_KILOBYTES);
            values.put(Quantity.ANONYMOUS, field(status, "RssAnon") / MEGABYTE_IN_KILOBYTES);
            values.put(Quantity.THREADS, field(status, "Threads"));
            values.put(Quantity.DESCRIPTORS, (double) descriptors.count());
            FULL_COLLECTION
                    .matcher(Files.exists(gcLog) ? Files.readString(gcLog) : "")
                    .results()
                    .reduce((before, last) -> last)
                    .ifPresent(last -> values.put(Quantity.HEAP, megabytes(last)));
        } catch (IOException gone) {
            return;
        }
    }

    private static double megabytes(MatchResult collection) {
        return Double.parseDouble(collection.group(1)) * (1 << 20) / 1e6;
    }

    private static double field(String status, String name) {
        Matcher line =
                Pattern.compile("^" + name + ":\\s+(\\d+)", Pattern.MULTILINE).matcher(status);
        return line.find() ? Double.parseDouble(line.group(1)) : Double.NaN;
    }
}
