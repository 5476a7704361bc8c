package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;

/** The options of {@code restore} that select a part of the backup, and the restore of that part. */
@Command
final class PartialRestore {
    /** Rejects invalid options. Called before the backup is opened, which may be a long download. */
    void validate(AgentCommand command) {}

    /** Returns whether the user selected a part of the backup. Call {@link #validate} first. */
    boolean isSelected() {
        return false;
    }

    /**
     * Restores the selected part into the running cluster.
     *
     * @param source the backup as the user named it, for messages
     * @param file a plain backup or an etcd snapshot
     */
    ExitCode run(AgentCommand command, String source, Path file, boolean dryRun)
            throws IOException, InterruptedException {
        throw new AgentException(ExitCode.USAGE, "No part of " + source + " is selected.");
    }
}
