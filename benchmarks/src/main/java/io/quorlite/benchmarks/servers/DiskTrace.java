package io.quorlite.benchmarks.servers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Traces the writes and syncs of processes with strace. Tracing slows them down, so nothing else is measured at the
 * same time.
 */
final class DiskTrace implements AutoCloseable {
    private static final long ATTACH_SECONDS_MAX = 20;

    private final Path trace;
    private final Process strace;

    private DiskTrace(Path trace, Process strace) {
        this.trace = trace;
        this.strace = strace;
    }

    /** Attaches strace to the processes, and returns once all their threads are traced. */
    static DiskTrace of(List<Long> pids) throws IOException, InterruptedException {
        Path trace = Files.createTempFile("disk", ".strace");
        Path log = Files.createTempFile("disk", ".log");
        List<String> command = new ArrayList<>(
                List.of("strace", "-f", "-y", "-s", "0", "-e", "trace=" + DiskWork.CALLS, "-o", trace.toString()));
        pids.forEach(pid -> command.addAll(List.of("-p", Long.toString(pid))));
        Process strace = new ProcessBuilder(command).redirectError(log.toFile()).start();
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(ATTACH_SECONDS_MAX);
            while (attached(log) < pids.size()) {
                if (!strace.isAlive() || System.nanoTime() > deadline) {
                    strace.destroy();
                    throw new IllegalStateException("strace could not attach to the servers: " + Files.readString(log));
                }
                TimeUnit.MILLISECONDS.sleep(20);
            }
        } finally {
            Files.delete(log);
        }
        return new DiskTrace(trace, strace);
    }

    private static long attached(Path log) throws IOException {
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(line -> line.contains("attached")).count();
        }
    }

    /** Detaches strace and returns the traced disk activity. */
    DiskWork end() throws IOException, InterruptedException {
        strace.destroy();
        strace.waitFor();
        DiskWork work = new DiskWork();
        try (Stream<String> lines = Files.lines(trace, StandardCharsets.ISO_8859_1)) {
            lines.forEach(work::add);
        }
        return work;
    }

    @Override
    public void close() throws IOException {
        strace.destroy();
        Files.deleteIfExists(trace);
    }
}
