package io.quorlite.benchmarks.servers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server process under test. */
public final class ServerProcess implements AutoCloseable {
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

    ServerUsage usage() {
        return new ServerUsage(pid());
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

    private static void await(Process process) {
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
