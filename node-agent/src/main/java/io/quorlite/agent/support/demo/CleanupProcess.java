package io.quorlite.agent.support.demo;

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
     * The shell script that kills the demo's nodes and deletes their directory when its input closes. Each input line
     * replaces the list of PIDs to kill, so that the PID of an exited node, which the OS may reuse, can be withdrawn.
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

    /** Sets the node processes that the cleanup shell kills when the demo exits, replacing the previous list. */
    synchronized void setProcesses(List<Process> processes) {
        String line = processes.stream().map(one -> Long.toString(one.pid())).collect(Collectors.joining(" "));
        try {
            lines.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            lines.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the demo's cleanup process has exited", e);
        }
    }

    /**
     * Makes the cleanup shell kill the demo's nodes and delete their directory, and waits up to 30 seconds for it to
     * finish.
     */
    @Override
    public void close() {
        try {
            lines.close();
            shell.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the cleanup shell finishes even if this thread does not wait for it
        }
    }
}
