package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.RunningNode;
import io.quorlite.agent.node.lifecycle.StartErrors;
import io.quorlite.agent.observe.logging.AgentLogging;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.node.internal.data.restore.FounderRestore;
import io.quorlite.node.internal.data.restore.StartupSalvage;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.sysinfo.Finding;
import io.quorlite.node.internal.host.sysinfo.HostChecks;
import io.quorlite.node.internal.host.sysinfo.Port;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.LastGoodConfig;
import io.quorlite.node.internal.setup.NodeRepair;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.setup.StartIntent;
import io.quorlite.node.internal.setup.StartRefusedException;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments and the implementation of the {@code run} command.
 *
 * @param dataDirectory the data directory from the command line or the environment, or null if neither sets it
 */
public record NodeRun(
        @Nullable Path dataDirectory, SettingsSource settings, String initialCluster, String initialClusterToken) {
    public static final String INITIAL_CLUSTER_TOKEN = "quorlite-cluster";

    private static final int ADDRESS_WAIT_SECONDS = 45;

    /**
     * Runs the node and blocks until it stops.
     *
     * @param warnings the destination of configuration warnings, or null to suppress them
     */
    public ExitCode execute(PrintWriter out, @Nullable PrintWriter warnings) throws Exception {
        Path directory = settings.dataDirectory(dataDirectory, DataFolder.RUN_DEFAULT);
        try {
            return run(directory, out, warnings);
        } catch (IOException | AgentException | StartRefusedException | IllegalArgumentException e) {
            String advice = new LastGoodConfig(new DataFolder(directory)).advice();
            AgentException error = StartErrors.translate(e);
            boolean causedByData = error.kind() == ErrorKind.CORRUPTION
                    || Set.of("DATA_LOST", "CLUSTER_OVER").contains(error.code());
            if (advice.isEmpty() || causedByData) {
                throw e;
            }
            throw new AgentException(error.kind(), error.code(), error.text(), advice);
        }
    }

    private ExitCode run(Path directory, PrintWriter out, @Nullable PrintWriter warnings) throws Exception {
        DataFolder folder = new DataFolder(directory);
        var unused = DirectoryStart.settle(folder);
        Configuration configuration = settings.load(folder, warnings);
        AgentLogging.setFormat(configuration);
        new LastGoodConfig(folder).requireTlsMode(configuration);
        StartIntent intent = configuration.isSecured()
                ? StartIntent.RUN_SECURED
                : initialCluster.isBlank() ? StartIntent.RUN_ALONE : StartIntent.RUN_STATIC;
        StartAction action = DirectoryStart.prepare(folder, intent);
        NodeSettings node = node(configuration, directory);
        requireFree(node, folder, configuration, warnings);
        StartupSalvage.runIfRequested(folder);
        if ((action == StartAction.FOUND || action == StartAction.RESTORE)
                && restoreBackup(folder, configuration, node, action)) {
            configuration = settings.load(folder, null);
            node = node(configuration, directory);
        }
        return RunningNode.run(
                node,
                configuration,
                () -> {
                    Configuration again = settings.load(folder, warnings);
                    node(again, directory); // throws if the reloaded configuration is invalid
                    return again;
                },
                again -> node(again, directory),
                new NodeRepair(folder, node, intent),
                out);
    }

    /** Restores the backup of a standalone node without data, and returns whether it has done so. */
    private boolean restoreBackup(DataFolder folder, Configuration configuration, NodeSettings node, StartAction action)
            throws IOException, InterruptedException {
        FounderRestore founder = new FounderRestore(folder, configuration, settings.file(folder), action);
        AgentLogging.setLevel(configuration);
        if (!node.secured()) {
            founder.await(DatastoreConfig.builder(folder.root())
                    .name(node.name())
                    .clusterToken(node.clusterToken())
                    .peerListen(node.listenPeer())
                    .build());
            return founder.hasRestored();
        }
        founder.requireNoHistory();
        return false;
    }

    private NodeSettings node(Configuration configuration, Path directory) {
        return NodeSettings.of(configuration, directory, initialCluster, initialClusterToken);
    }

    /**
     * Checks that the node's ports are free, before the node opens its data. If a port is in use, the error suggests a
     * remedy and has an exit code after which a process supervisor retries the start.
     */
    private static void requireFree(
            NodeSettings node, DataFolder folder, Configuration configuration, @Nullable PrintWriter warnings)
            throws InterruptedException {
        for (Port port : NodeSetup.ports(node)) {
            boolean used = port.option().equals(SettingKey.LISTEN_CLIENT.option())
                    || node.secured()
                    || (port.option().equals(SettingKey.LISTEN_PEER.option())
                            && !node.peers().isEmpty());
            if (!used) {
                continue;
            }
            if (System.getenv("INVOCATION_ID") != null || System.getenv("RC_SVCNAME") != null) {
                awaitAddress(port.address().host(), warnings);
            }
            Finding finding = HostChecks.port(port, addressChange(port, node, folder, configuration));
            if (finding.verdict() == Finding.Verdict.REJECT) {
                throw new AgentException(
                        ErrorKind.INTERNAL_ERROR,
                        "PORT",
                        "The node did not start: " + finding.name() + " is " + finding.value() + ".",
                        Advice.received(finding.advice(), finding.steps()));
            }
        }
    }

    /** Returns the way to give a port another address. Only {@code run} has options for that, unlike {@code start}. */
    private static CharSequence addressChange(
            Port port, NodeSettings node, DataFolder folder, Configuration configuration) {
        SettingKey key = Stream.of(SettingKey.values())
                .filter(one -> one.option().equals(port.option()))
                .findFirst()
                .orElseThrow();
        String origin = configuration.get(key).origin();
        if (origin.equals(key.variable())) {
            return key.variable() + "=HOST:PORT";
        }
        if (origin.equals(key.option()) || !folder.isInitialised()) {
            return key.option() + " HOST:PORT";
        }
        // the other members have to learn a new peer address
        return key == SettingKey.LISTEN_PEER && folder.hasData()
                ? Advice.of(
                        "stop all nodes, and run on each: ",
                        Step.of("recover set-addresses", node.name() + "=HOST:PORT")
                                .in(folder.root()))
                : Advice.of(Step.of("config set", key.path() + "=HOST:PORT").in(folder.root()));
    }

    /**
     * Waits for an address that this host does not have yet, as after a site's power cut. If the wait expires, the
     * start fails and the service manager repeats it.
     */
    private static void awaitAddress(String host, @Nullable PrintWriter warnings) throws InterruptedException {
        Port any = new Port("", new PeerAddress(host, 0));
        for (int second = 0;
                second < ADDRESS_WAIT_SECONDS && HostChecks.port(any).verdict() == Finding.Verdict.REJECT;
                second++) {
            if (second == 0 && warnings != null) {
                warnings.println("Waiting for this host to get the address " + host);
                warnings.flush();
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }
}
