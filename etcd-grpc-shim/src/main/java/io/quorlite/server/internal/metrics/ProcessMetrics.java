package io.quorlite.server.internal.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The standard Prometheus process metrics: CPU time, start time, memory and file descriptors. */
public final class ProcessMetrics {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final long KIB = 1 << 10;

    private ProcessMetrics() {}

    /** Adds the process metrics that the operating system provides, and omits the others. */
    public static void add(MetricsText text) {
        ProcessHandle.Info process = ProcessHandle.current().info();
        Optional<Duration> cpu = process.totalCpuDuration();
        if (cpu.isPresent()) {
            text.counter("process_cpu_seconds_total", "Total CPU time used by this process, in seconds.")
                    .addSeconds(cpu.get().toNanos());
        }
        Optional<Instant> start = process.startInstant();
        if (start.isPresent()) {
            text.gauge("process_start_time_seconds", "Start time of this process since the Unix epoch, in seconds.")
                    .addSeconds(TimeUnit.MILLISECONDS.toNanos(start.get().toEpochMilli()));
        }
        memory(text);
        descriptors(text);
    }

    private static void memory(MetricsText text) {
        try {
            for (String line : Files.readAllLines(STATUS)) {
                if (line.startsWith("VmRSS:")) {
                    text.gauge("process_resident_memory_bytes", "Resident memory size of this process, in bytes.")
                            .add(bytes(line));
                } else if (line.startsWith("VmSize:")) {
                    text.gauge("process_virtual_memory_bytes", "Virtual memory size of this process, in bytes.")
                            .add(bytes(line));
                }
            }
        } catch (IOException notLinux) {
            return;
        }
    }

    private static long bytes(String line) {
        return Long.parseLong(line.replaceAll("\\D", "")) * KIB;
    }

    private static void descriptors(MetricsText text) {
        Descriptors descriptors = Descriptors.ofThisProcess();
        if (descriptors.open() > 0) {
            text.gauge("process_open_fds", "Number of open file descriptors.").add(descriptors.open());
            text.gauge("os_fd_used", "Number of open file descriptors.").add(descriptors.open());
        }
        if (descriptors.max() != Long.MAX_VALUE) {
            text.gauge("process_max_fds", "Maximum number of open file descriptors.")
                    .add(descriptors.max());
            text.gauge("os_fd_limit", "Maximum number of open file descriptors.")
                    .add(descriptors.max());
        }
    }
}
