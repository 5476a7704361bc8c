package io.quorlite.testing;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A program that a test or a benchmark has started. Its output goes to files, because a node that keeps running in the
 * background would hold a pipe open. Thread-safe.
 */
public final class ChildProcess {
    private static final long POLL_MILLIS = 20;

    private final List<String> command;
    private final Process process;
    private final Path out;
    private final Path err;

    private ChildProcess(List<String> command, Process process, Path out, Path err) {
        this.command = command;
        this.process = process;
        this.out = out;
        this.err = err;
    }

    /**
     * Starts a program without input.
     *
     * @param environment overrides of this process's environment
     * @param err may be the same file as {@code out}
     */
    public static ChildProcess start(List<String> command, Map<String, String> environment, Path out, Path err)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .redirectErrorStream(out.equals(err));
        builder.environment().putAll(environment);
        return new ChildProcess(command, builder.start(), out, err);
    }

    public Process process() {
        return process;
    }

    /** Returns the standard output and standard error printed so far. */
    public String output() throws IOException {
        return text(out) + (out.equals(err) ? "" : text(err));
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    /** Returns the exit code. After the timeout, kills the program and throws {@link InconclusiveError}. */
    public int await(long seconds) throws IOException, InterruptedException {
        if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
            kill(descendant -> true);
            throw new InconclusiveError(
                    String.join(" ", command) + " did not exit within " + seconds + " s:\n" + output());
        }
        return process.exitValue();
    }

    /** Waits like {@link #await}, and returns the output of a program that must succeed. */
    public String awaitSuccess(long seconds) throws IOException, InterruptedException {
        if (await(seconds) != 0) {
            throw new IOException(
                    String.join(" ", command) + " exited with code " + process.exitValue() + ":\n" + output());
        }
        return output();
    }

    /** Kills the program and the selected descendants with {@code SIGKILL}, and waits for the program's exit. */
    public void kill(Predicate<ProcessHandle> descendants) throws InterruptedException {
        List<ProcessHandle> started = process.descendants().filter(descendants).toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
        process.waitFor();
    }

    /** Sends {@code SIGTERM}, and {@code SIGKILL} after the timeout. Waits for the exit. */
    public static void stop(ProcessHandle process, long seconds) throws InterruptedException {
        process.destroy();
        if (!awaitExit(process, seconds)) {
            kill(process);
        }
    }

    /** Sends {@code SIGKILL}, and waits for the exit. */
    public static void kill(ProcessHandle process) throws InterruptedException {
        process.destroyForcibly();
        if (!awaitExit(process, 60)) {
            throw new InconclusiveError("process " + process.pid() + " has survived SIGKILL for 60 s");
        }
    }

    private static boolean awaitExit(ProcessHandle process, long seconds) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (process.isAlive() && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return !process.isAlive();
    }

    /** Sends a signal such as {@code STOP}. Returns false if the process has exited. */
    public static boolean signal(long pid, String name) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)
                        .start()
                        .waitFor()
                == 0;
    }

    /** Returns the process of the node that runs in a data directory, if there is one. */
    public static Optional<ProcessHandle> nodeIn(Path directory) {
        try {
            String pid = Files.readString(directory.resolve("run/pid")).strip();
            // The PID that a killed node left behind may have been reused.
            return pid.isEmpty()
                    ? Optional.empty()
                    : ProcessHandle.of(Long.parseLong(pid))
                            .filter(ProcessHandle::isAlive)
                            .filter(process -> commandLine(process).contains(directory.toString()));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    /**
     * Returns a process's command line, or an empty string after its exit. {@code ProcessHandle.Info} stops at 4 KiB.
     */
    public static String commandLine(ProcessHandle process) {
        try {
            return text(Path.of("/proc/" + process.pid() + "/cmdline")).replace('\0', ' ');
        } catch (IOException exited) {
            return "";
        }
    }
}
