package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.support.error.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code run}: runs the node in the foreground until it is stopped. */
@Command(
        name = "run",
        description = "Runs a node in the foreground until it is stopped (Ctrl-C or SIGTERM).",
        footer = {
            "",
            "Run a standalone node with its data in ./data:",
            "  node-agent run",
            "Run three plaintext nodes on one machine, each with its own directory and addresses:",
            "  node-agent run --name n1 --data-dir d1 --listen-client 127.0.0.11:2379 \\",
            "    --initial-cluster n1=127.0.0.11:2380,n2=127.0.0.12:2380,n3=127.0.0.13:2380",
            "Run a node that init or join has set up:",
            "  node-agent run --data-dir /var/lib/node-agent"
        })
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
