package io.quorlite.benchmarks.backups;

import io.quorlite.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs {@code node-agent} commands and measures their time and memory. */
final class Agent {
    private static final long POLL_MILLIS = 20;

    private final Path launcher;
    private final Path logs;

    /**
     * Creates a runner for {@code node-agent} commands.
     *
     * @param logs the directory to which the JVMs write their GC logs
     */
    Agent(Path launcher, Path logs) {
        this.launcher = launcher;
        this.logs = logs;
    }

    /** The elapsed time, CPU time and peak memory of one command. */
    record Cost(double seconds, double cpuSeconds, Memory memory) {}

    Cost run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        Path output = logs.resolve("command.log");
        long start = System.nanoTime();
        ChildProcess child = ChildProcess.start(command, Map.of(), output, output);
        Process process = child.process();
        long resident = 0;
        double cpu = 0;
        while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            resident = Math.max(resident, Memory.residentMegabytes(process.pid()));
            cpu = Math.max(cpu, cpuSeconds(process.toHandle()));
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        child.awaitSuccess(0);
        return new Cost(seconds, cpu, new Memory(resident, Memory.heapMegabytes(process.pid(), logs)));
    }

    /** Runs a command that must succeed, and returns its output. */
    String output(String... arguments) throws IOException, InterruptedException {
        var unused = run(arguments);
        return Files.readString(logs.resolve("command.log"));
    }

    /** Returns the peak memory of the node that runs in {@code directory}. */
    Memory nodeMemory(Path directory) throws IOException {
        return Memory.of(nodePid(directory), logs);
    }

    /** Returns the CPU time that the node in {@code directory} has used since it started. */
    static double nodeCpuSeconds(Path directory) throws IOException {
        return cpuSeconds(ProcessHandle.of(nodePid(directory)).orElseThrow());
    }

    /** Returns the CPU time, in clock ticks, of the node's live threads whose names start with {@code prefix}. */
    static long threadCpuTicks(Path directory, String prefix) throws IOException {
        long ticks = 0;
        try (DirectoryStream<Path> threads =
                Files.newDirectoryStream(Path.of("/proc/" + nodePid(directory) + "/task"))) {
            for (Path thread : threads) {
                String stat;
                try {
                    stat = Files.readString(thread.resolve("stat"));
                } catch (IOException exited) {
                    continue;
                }
                if (stat.startsWith(prefix, stat.indexOf('(') + 1)) {
                    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
                    ticks += Long.parseLong(fields[11]) + Long.parseLong(fields[12]); // user and system time
                }
            }
        }
        return ticks;
    }

    private static long nodePid(Path directory) throws IOException {
        return Long.parseLong(Files.readString(directory.resolve("run/pid")).strip());
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
    }
}
