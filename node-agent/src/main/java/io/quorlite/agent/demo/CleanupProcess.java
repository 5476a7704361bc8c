package io.quorlite.agent.demo;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Kills the demo's processes and deletes its directory when this process exits, even after {@code kill -9}. A separate
 * shell reads a pipe from this process and cleans up at end of file. Thread-safe.
 */
final class CleanupProcess implements AutoCloseable {
    /**
     * The cleanup script. Each input line replaces the PID list, so that a PID that may have been reused is never
     * killed.
     */
    private static final String SCRIPT = """
            trap '' HUP INT TERM
            processes=
            while read -r line; do processes=$line; done
            [ -z "$processes" ] || kill -9 $processes
            for attempt in 1 2 3 4 5 6 7 8 9 10; do
              rm -rf "$1" && exit # what is being killed may still add a file
              sleep 1
            done
            """;

    private static final long LIMIT_SECONDS = 30;

    private final Process shell;
    private final OutputStream lines;

    private CleanupProcess(Process shell) {
        this.shell = shell;
        this.lines = shell.getOutputStream();
    }

    static CleanupProcess of(Path directory) throws IOException {
        return new CleanupProcess(new ProcessBuilder("sh", "-c", SCRIPT, "sh", directory.toString())
                .directory(directory.getRoot().toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start());
    }

    /** Replaces the list of processes to kill. */
    synchronized void setProcesses(List<Process> processes) {
        String line = processes.stream().map(one -> Long.toString(one.pid())).collect(Collectors.joining(" "));
        try {
            lines.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            lines.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the demo's cleanup process has exited", e);
        }
    }

    /** Triggers the cleanup and waits for it. */
    @Override
    public void close() {
        try {
            lines.close();
            shell.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the shell finishes on its own
        }
    }
}
