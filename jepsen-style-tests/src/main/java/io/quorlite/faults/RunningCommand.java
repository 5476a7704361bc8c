package io.quorlite.faults;

import io.quorlite.testing.ChildProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A {@code node-agent} command in progress. Not thread-safe. */
public final class RunningCommand {
    private final ChildProcess child;
    private final Path out;
    private final Path err;

    private RunningCommand(ChildProcess child, Path out, Path err) {
        this.child = child;
        this.out = out;
        this.err = err;
    }

    /**
     * Starts a command.
     *
     * @param environment overrides of this process's environment; a node that the command starts inherits them
     */
    public static RunningCommand start(Path launcher, Path folder, Map<String, String> environment, String... arguments)
            throws IOException {
        Path out = Files.createTempFile(folder, "out", ".txt");
        Path err = Files.createTempFile(folder, "err", ".txt");
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        Map<String, String> variables = new HashMap<>(Map.of("NODE_AGENT_HEAP", "256m"));
        variables.putAll(environment);
        return new RunningCommand(ChildProcess.start(command, variables, out, err), out, err);
    }

    public boolean isAlive() {
        return child.process().isAlive();
    }

    /** Returns the standard output and standard error printed so far. */
    public String output() throws IOException {
        return child.output();
    }

    /** Kills the command and all its descendants with {@code SIGKILL}, as in a host failure. */
    public void killAll() throws InterruptedException {
        child.kill(started -> true);
    }

    /** Kills the command with {@code SIGKILL}, but leaves a node that it started running. */
    public void killSparingNode() throws InterruptedException {
        child.kill(started -> !started.info().commandLine().orElse("").contains(" run "));
    }

    /** Waits for the command to exit. After the timeout, kills the command and throws {@code InconclusiveError}. */
    public CommandResult await(long seconds) throws IOException, InterruptedException {
        return new CommandResult(
                child.await(seconds),
                Files.readString(out, StandardCharsets.UTF_8),
                Files.readString(err, StandardCharsets.UTF_8));
    }
}
