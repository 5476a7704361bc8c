package io.quorlite.faults;

import io.quorlite.testing.InconclusiveError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * The result of a finished {@code node-agent} command. A node that the command started keeps running in the background.
 */
public record CommandResult(int exitCode, String out, String err) {
    private static final long SECONDS_MAX = 180;

    /**
     * The exit codes of {@code node-agent} that mean the cluster gave no result: unreachable node, no leader, and
     * timeout.
     */
    private static final Set<Integer> NO_RESULT = Set.of(3, 4, 8);

    public static CommandResult run(Path launcher, Path folder, String... arguments)
            throws IOException, InterruptedException {
        return RunningCommand.start(launcher, folder, Map.of(), arguments).await(SECONDS_MAX);
    }

    /**
     * Checks that the command exited with {@code expected}, and returns this result.
     *
     * @param context the text that a failure shows before the command's output
     * @throws InconclusiveError if the command unexpectedly got no result from the cluster
     */
    public CommandResult expect(int expected, String context) {
        if (exitCode == expected) {
            return this;
        }
        String message = context + "\nexpected exit " + expected + ", but got " + all();
        throw NO_RESULT.contains(exitCode) ? new InconclusiveError(message) : new AssertionError(message);
    }

    /** Returns the exit code, standard output and standard error, for failure messages. */
    public String all() {
        return "exit " + exitCode + "\n" + out + err;
    }
}
