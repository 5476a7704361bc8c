package io.quorlite.node.internal.embedded;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.data.restore.FounderRestore;
import io.quorlite.node.internal.data.restore.StartupSalvage;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.CorruptNodeException;
import io.quorlite.node.internal.runtime.Hosting;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.JoinAdmission;
import io.quorlite.node.internal.setup.NodeRepair;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.setup.StartIntent;
import io.quorlite.node.internal.setup.StartRefusal;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prepares and starts a node inside an application, and hosts that node. The node has no PID file, so no command can
 * signal the application.
 *
 * @param given the application's settings, which override the configuration files
 * @param init whether to create a cluster if the directory has no node
 * @param token the token with which to join if the directory has no node, or null
 * @param replicas the number of identical instances that share {@code secret}, or 0
 * @param sql registers the application's SQL functions and collations
 */
public record EmbeddedStart(
        DataFolder folder,
        Map<SettingKey, String> given,
        boolean init,
        @Nullable JoinToken token,
        int replicas,
        String secret,
        Consumer<DatastoreConfig.Builder> sql)
        implements Hosting {
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(5);
    private static final String RETENTION = "1h";

    /**
     * The settings that commands need in the configuration file. The file omits all others, so that the application can
     * withdraw them.
     */
    private static final Set<SettingKey> STORED = Set.of(
            SettingKey.NAME,
            SettingKey.ADVERTISE_HOST,
            SettingKey.LISTEN_CLIENT,
            SettingKey.LISTEN_PEER,
            SettingKey.LISTEN_ADMIN);

    private static final Set<SettingKey> OF_THE_AGENT =
            Set.of(SettingKey.DATA_DIR, SettingKey.TLS_MODE, SettingKey.LOG_LEVEL, SettingKey.LOG_FORMAT);

    /** Returns the setting that an application names by its path. */
    public static SettingKey key(String path) {
        return SettingKey.ofPath(path)
                .filter(key -> !OF_THE_AGENT.contains(key))
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + path + "' is not a setting of an embedded node; see docs/reference/configuration.md"));
    }

    public Node start() throws IOException, InterruptedException {
        HeapBudget.requireValid();

        NodeLibraries.requireSupported();
        NodeLibraries.requireCertificates();
        StartIntent intent = intent();
        StartAction action = DirectoryStart.prepare(folder, intent, token == null ? 0 : token.clusterId());

        Map<SettingKey, String> stored = new EnumMap<>(
                Map.of(SettingKey.ADVERTISE_HOST, "127.0.0.1", SettingKey.LISTEN_CLIENT, NodeSettings.OFF));
        if (replicas > 0) {
            stored.put(
                    SettingKey.NAME,
                    given.getOrDefault(SettingKey.ADVERTISE_HOST, "localhost").replaceFirst("[.:].*", ""));
        }
        stored.putAll(given);
        stored.keySet().retainAll(STORED);
        Map<SettingKey, String> options = new HashMap<>(given);
        options.putAll(NodeSetup.of(folder, stored).settings());
        MemberIdentity identity = IdentityFile.find(folder.root());
        String clusterToken =
                identity == null ? DatastoreConfig.inDirectory(folder.root()).clusterToken() : identity.clusterToken();
        Supplier<Configuration> loader = () -> {
            Configuration loaded =
                    Configuration.load(Map.of(), Map.of(), folder.config()).withAssigned(options);
            var unused = NodeSettings.of(loaded, folder.root(), "", clusterToken); // rejects an invalid reload
            return loaded;
        };
        NodeSettings settings = NodeSettings.of(loader.get(), folder.root(), "", clusterToken);
        StartupSalvage.runIfRequested(folder);
        NodeRepair repair = new NodeRepair(folder, settings, intent);
        EmbeddedReplicas peers = replicas == 0 ? null : new EmbeddedReplicas(folder, settings, replicas, secret);
        boolean firstStart = !folder.hasData();
        if (peers != null && action == StartAction.OPEN && peers.retireIfDropped()) {
            action = DirectoryStart.prepare(folder, intent);
        }
        FounderRestore founder = new FounderRestore(folder, loader.get(), folder.config(), action);
        switch (action) {
            case JOIN_OR_FOUND, JOIN_OR_RESTORE ->
                prepareReplica(stored, settings, founder, Objects.requireNonNull(peers));
            case JOIN -> join(stored, settings, Objects.requireNonNull(token));
            case FOUND -> {
                founder.requireNoHistory();
                String peer = FormerPeers.awaitDial(settings.listenPeer());
                if (peer != null) {
                    throw StartRefusal.PEERS_RUN.in(folder, peer + ".", null);
                }
                found(stored);
            }
            case ADOPT -> {
                if (QuorumLoss.inspect(folder.root()).members().size() != 1) {
                    throw StartRefusal.NO_CLUSTER_CA.in(folder);
                }
                found(stored);
            }
            default -> {} // the repair runs a rejoin
        }
        // A restore may have added settings, so they are loaded again.
        Node node;
        try {
            node = repair.start(() -> Node.start(
                    NodeSettings.of(loader.get(), folder.root(), "", clusterToken), loader.get(), loader, null, this));
        } catch (CorruptNodeException e) {
            throw EmbeddedAdvice.explain(folder, e);
        }
        try {
            if (peers != null) {
                peers.keep(node, firstStart);
            }
            return node;
        } catch (IOException | InterruptedException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void prepareReplica(
            Map<SettingKey, String> stored, NodeSettings settings, FounderRestore founder, EmbeddedReplicas peers)
            throws IOException, InterruptedException {

        NodeSetup.of(folder, stored).write();
        NodeLauncher.APPLICATION.claim(folder);
        peers.discardCredentials();
        JoinToken issued = peers.awaitToken(() -> founder.attempt(settings.firstMember()));
        if (issued != null) {
            DirectoryStart.retireMember(folder, "this member has lost its data");

            join(stored, settings, issued);
        } else if (!founder.hasRestored()) {
            found(stored);
        }
    }

    private StartIntent intent() {
        if (replicas > 0) {
            return StartIntent.EMBEDDED_REPLICA;
        }
        return token != null ? StartIntent.EMBEDDED_JOIN : init ? StartIntent.EMBEDDED_INIT : StartIntent.EMBEDDED_OPEN;
    }

    private void join(Map<SettingKey, String> stored, NodeSettings settings, JoinToken with) throws IOException {
        NodeSetup setup = NodeSetup.of(folder, stored);
        var unusedFindings = setup.checkHost(); // a busy port must not use up the token
        try {
            var unused = JoinAdmission.obtain(folder, setup, settings, with, JOIN_TIMEOUT);
        } catch (CertificateException e) {
            throw new IOException("cannot use the certificate that the cluster issued", e);
        }
    }

    private void found(Map<SettingKey, String> stored) throws IOException {
        if (!given.containsKey(SettingKey.COMPACTION_MODE)) {
            stored.put(SettingKey.COMPACTION_RETENTION, RETENTION);
        }
        NodeSetup.of(folder, stored).write();
    }

    @Override
    public void configure(DatastoreConfig.Builder config) {
        sql.accept(config);
    }

    @Override
    public void opened(MemberStore store) throws IOException {
        NodeLauncher.APPLICATION.claim(folder);
        JoinTicket.delete(folder); // the store has saved the ticket's IDs
    }

    @Override
    public void stop() {
        throw folder.managedByApplication();
    }
}
