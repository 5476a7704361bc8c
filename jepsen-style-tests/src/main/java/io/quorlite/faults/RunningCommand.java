package io.quorlite.faults;

import io.quorlite.testing.InconclusiveError;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A {@code node-agent} command in progress. Not thread-safe. */
public final class RunningCommand {
    private final String commandLine;
    private final Process process;
    private final Path out;
    private final Path err;

    private RunningCommand(String commandLine, Process process, Path out, Path err) {
        this.commandLine = commandLine;
        this.process = process;
        this.out = out;
        this.err = err;
    }

    /**
     * Starts a command. Its output goes to files, because a node that keeps running in the background would hold pipes
     * open.
     *
     * @param environment overrides of this process's environment; a node that the command starts inherits them
     */
    public static RunningCommand start(Path launcher, Path folder, Map<String, String> environment, String... arguments)
            throws IOException {
        Path out = Files.createTempFile(folder, "out", ".txt");
        Path err = Files.createTempFile(folder, "err", ".txt");
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().put("NODE_AGENT_HEAP", "256m");
        builder.environment().putAll(environment);
        return new RunningCommand(String.join(" ", command), builder.start(), out, err);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the standard output and standard error printed so far. */
    public String output() throws IOException {
        return Files.readString(out) + Files.readString(err);
    }

    /** Kills the command and all its descendants with {@code SIGKILL}, as in a host failure. */
    public void killAll() throws InterruptedException {
        kill(started -> true);
    }

    /** Kills the command with {@code SIGKILL}, but leaves a node that it started running. */
    public void killSparingNode() throws InterruptedException {
        kill(started -> !started.info().commandLine().orElse("").contains(" run "));
    }

    private void kill(Predicate<ProcessHandle> which) throws InterruptedException {
        List<ProcessHandle> started = process.descendants().filter(which).toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
        process.waitFor();
    }

    /** Waits for the command to exit. After the timeout, kills the command and throws {@link InconclusiveError}. */
    public CommandResult await(long seconds) throws IOException, InterruptedException {
        if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
            killAll();
            throw new InconclusiveError(commandLine + " did not exit within " + seconds + " s:\n" + output());
        }
        return new CommandResult(
                process.exitValue(),
                Files.readString(out, StandardCharsets.UTF_8),
                Files.readString(err, StandardCharsets.UTF_8));
    }
}
