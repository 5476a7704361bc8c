package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.node.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code run}: runs the node in the foreground until it is stopped. */
@Command(name = "run")
public final class RunCommand extends AgentCommand {
    @Mixin
    final ConfigOptions settings = new ConfigOptions();

    @Option(
            names = "--initial-cluster",
            defaultValue = "",
            paramLabel = "NAME=HOST:PORT,…",
            description = "The members of a new cluster with their peer addresses; use the same value on all nodes."
                    + " Omit it for a standalone node.")
    String initialCluster = "";

    @Option(
            names = "--initial-cluster-token",
            paramLabel = "TOKEN",
            defaultValue = NodeRun.INITIAL_CLUSTER_TOKEN,
            description =
                    "Distinguishes clusters that have the same member names and addresses (default: ${DEFAULT-VALUE}).")
    String initialClusterToken = "";

    /**
     * Returns false, so that a failed write to standard output does not change the exit code. Otherwise a process
     * supervisor would treat a clean stop as a failure and restart the node.
     */
    @Override
    public boolean needsOutput() {
        return false;
    }

    @Override
    public ExitCode execute() throws Exception {
        return nodeRun().execute(out(), global.output.isMachine() ? null : err());
    }

    public NodeRun nodeRun() {
        return new NodeRun(global.dataDirectory, settings.source(this), initialCluster, initialClusterToken);
    }
}
