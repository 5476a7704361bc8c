package io.quorlite.benchmarks.servers;

import io.quorlite.testing.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A server process under test. */
public final class ServerProcess implements AutoCloseable {
    private static final int LOG_TAIL_BYTES = 4_096;

    private final Process process;
    private final Path log;
    private final boolean traced;

    private ServerProcess(Process process, Path log, boolean traced) {
        this.log = log;
        this.process = process;
        this.traced = traced;
    }

    /**
     * Starts a server.
     *
     * @param traced whether {@code command} is a tracer, whose child process is the server
     */
    public static ServerProcess start(List<String> command, Path log, boolean traced) throws IOException {
        Process process = ChildProcess.start(command, Map.of(), log, log).process();
        return new ServerProcess(process, log, traced);
    }

    /** Returns a tracer command that adds {@code delay} to each fsync and fdatasync of its child process. */
    public static List<String> delayingSyncs(Duration delay) {
        // With --seccomp-bpf, strace stops the server only at the traced calls and barely slows the others.
        return List.of(
                "strace",
                "-f",
                "--seccomp-bpf",
                "-o",
                "/dev/null",
                "-e",
                "trace=fdatasync,fsync",
                "-e",
                "inject=fdatasync,fsync:delay_enter=" + TimeUnit.MICROSECONDS.convert(delay));
    }

    /** Throws an exception with the end of the server's log if the server has exited. */
    public void requireRunning() throws IOException {
        if (!process.isAlive()) {
            try (InputStream in = Files.newInputStream(log)) {
                in.skipNBytes(Math.max(0, Files.size(log) - LOG_TAIL_BYTES));
                throw new IOException("a server has exited with code " + process.exitValue() + "; " + log.getFileName()
                        + " ends with:\n" + new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    public ServerUsage usage() {
        return new ServerUsage(pid());
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        server().destroyForcibly();
        process.destroyForcibly().onExit().join();
    }

    /** Stops the server gracefully, and kills it if it has not exited after ten seconds. */
    @Override
    public void close() {
        try {
            ChildProcess.stop(server(), 10);
            ChildProcess.stop(process.toHandle(), 10);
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
}
