package io.quorlite.server.internal.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The file descriptor limit and usage of this process.
 *
 * @param max the limit, or {@link Long#MAX_VALUE} if it is unlimited or unknown
 */
public record Descriptors(long max, long open) {
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Path OPEN = Path.of("/proc/self/fd");
    private static final String LINE = "Max open files";

    /**
     * Reads this process's file descriptor limit and usage from Linux's {@code /proc}. Avoids the JDK's management
     * classes, because loading them would take a tenth of the startup time.
     */
    public static Descriptors ofThisProcess() {
        try (Stream<String> lines = Files.lines(LIMITS);
                Stream<Path> open = Files.list(OPEN)) {
            long max = lines.filter(line -> line.startsWith(LINE))
                    .findFirst()
                    .map(Descriptors::softLimit)
                    .orElse(Long.MAX_VALUE);
            return new Descriptors(max, open.count());
        } catch (IOException | RuntimeException notLinux) {
            return new Descriptors(Long.MAX_VALUE, 0);
        }
    }

    /** Parses the soft limit, the first value in a line of {@code /proc/self/limits}. */
    public static long softLimit(String line) {
        String soft = line.substring(LINE.length()).trim().split("\\s+")[0];
        return soft.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(soft);
    }
}
