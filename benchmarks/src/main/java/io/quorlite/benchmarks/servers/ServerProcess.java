package io.quorlite.benchmarks.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server process under test, with access to its CPU time and memory use. */
public final class ServerProcess implements AutoCloseable {
    /** Linux counts a process's time in hundredths of a second. */
    private static final long MICROS_PER_TICK = 10_000;

    /** The value to write to {@code clear_refs} to reset the peak resident memory; see proc(5). */
    private static final String RESET_PEAK = "5";

    private final Process process;
    private final boolean traced;

    private ServerProcess(Process process, boolean traced) {
        this.process = process;
        this.traced = traced;
    }

    /**
     * Starts a server.
     *
     * @param traced whether {@code command} is a tracer, whose child process is the server
     */
    public static ServerProcess start(List<String> command, Path log, boolean traced) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new ServerProcess(process, traced);
    }

    /** Returns the user and system CPU time in microseconds, with a resolution of 10 ms. */
    long cpuMicros() {
        String stat = read("stat");
        // The second field is the program's name in parentheses and may contain spaces, so count the fields after it.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
    }

    /** Returns the current resident memory in bytes. */
    long residentBytes() {
        return statusKilobytes("VmRSS:") * 1024;
    }

    /** Returns the peak resident memory in bytes since the start or the last {@link #resetPeak}. */
    long peakBytes() {
        return statusKilobytes("VmHWM:") * 1024;
    }

    void resetPeak() {
        try {
            Files.writeString(Path.of("/proc/" + pid() + "/clear_refs"), RESET_PEAK);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot reset a server's peak memory in /proc; if the server has exited, see its log", e);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGKILL and waits for the process to exit. */
    void kill() {
        server().destroyForcibly();
        await(process.destroyForcibly());
    }

    /** Stops the server gracefully, and kills it if it has not exited after ten seconds. */
    @Override
    public void close() {
        server().destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private ProcessHandle server() {
        return traced ? process.children().findFirst().orElseGet(process::toHandle) : process.toHandle();
    }

    long pid() {
        return server().pid();
    }

    private long statusKilobytes(String field) {
        return read("status")
                .lines()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElse(0);
    }

    private String read(String file) {
        try {
            return Files.readString(Path.of("/proc/" + pid() + "/" + file));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read a server's statistics from /proc; if the server has exited, see its log", e);
        }
    }

    private static void await(Process process) {
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
