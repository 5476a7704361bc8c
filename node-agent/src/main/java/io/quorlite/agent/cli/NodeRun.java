package io.quorlite.agent.cli;

import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.config.Key;
import io.quorlite.agent.node.AgentLogging;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.agent.node.RunningNode;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.agent.sysinfo.Finding;
import io.quorlite.agent.sysinfo.HostChecks;
import io.quorlite.agent.sysinfo.Port;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What {@code run} does, however its line was read.
 *
 * @param dataDirectory where the line or the environment names one
 */
record NodeRun(
        @Nullable Path dataDirectory, SettingsSource settings, String initialCluster, String initialClusterToken) {
    static final String INITIAL_CLUSTER_TOKEN = "quorlite-cluster";

    /**
     * Blocks while the node runs.
     *
     * @param warnings null to keep them
     */
    ExitCode execute(PrintWriter out, @Nullable PrintWriter warnings) throws Exception {
        Path directory = settings.dataDirectory(dataDirectory, DataFolder.OF_RUN);
        DataFolder folder = new DataFolder(directory);
        RestoredFolder.finishReplacing(folder);
        folder.requireNotOfEtcd();
        Configuration configuration = settings.load(folder, warnings);
        AgentLogging.setForm(configuration);
        if (configuration.isSecured() && !folder.isInitialised()) {
            throw new Refusal(
                    ExitCode.USAGE,
                    "There is no node in " + directory + " yet. Make one: node-agent init, or node-agent join <token>");
        }
        NodeSettings node = node(configuration, directory);
        requireFree(node);
        return RunningNode.run(
                node,
                configuration,
                () -> {
                    Configuration again = settings.load(folder, warnings);
                    node(again, directory); // finds what is wrong with it
                    return again;
                },
                out);
    }

    private NodeSettings node(Configuration configuration, Path directory) {
        return NodeSettings.of(configuration, directory, initialCluster, initialClusterToken);
    }

    /** Said before the data is opened, and with the way out. The code is that of a start that may be tried again. */
    private static void requireFree(NodeSettings node) {
        for (Port port : NodeSetup.ports(node)) {
            boolean used = port.option().equals(Key.LISTEN_CLIENT.option())
                    || node.secured()
                    || (port.option().equals(Key.LISTEN_PEER.option())
                            && !node.peers().isEmpty());
            if (!used) {
                continue;
            }
            Finding finding = HostChecks.port(port);
            if (finding.verdict() == Finding.Verdict.REJECT) {
                throw new Refusal(
                        ExitCode.INTERNAL_ERROR,
                        "PORT",
                        "The node did not start: " + finding.name() + " is " + finding.value() + ".",
                        finding.advice());
            }
        }
    }
}
