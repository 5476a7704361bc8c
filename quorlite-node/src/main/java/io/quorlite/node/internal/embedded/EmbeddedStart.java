package io.quorlite.node.internal.embedded;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.QuorumLoss;
import io.quorlite.etcd.internal.ProtobufVersion;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.jdbc.session.internal.HeapBudget;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.data.restore.FounderRestore;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.Hosting;
import io.quorlite.node.internal.runtime.JoinTicket;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.JoinAdmission;
import io.quorlite.node.internal.setup.NodeRepair;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.setup.OldData;
import io.quorlite.node.internal.setup.RestoredFolder;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prepares and starts a node inside an application, and hosts that node. The node has no PID file, so no command can signal the application.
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

    /** The settings that commands need in the configuration file. The file omits all others, so that the application can withdraw them. */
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

        ProtobufVersion.requireSupported();
        folder.requireAccess();
        RestoredFolder.finishReplacing(folder);
        folder.requireNotOfEtcd();
        NodeRepair.repairIdentity(folder);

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
        NodeRepair repair = new NodeRepair(folder, settings);
        FounderRestore founder = FounderRestore.in(folder, loader.get(), folder.config());
        EmbeddedReplicas peers = replicas == 0 ? null : new EmbeddedReplicas(folder, settings, replicas, secret);
        boolean firstStart = !folder.hasData();
        if (!repair.isRejoining()) {
            if (peers != null) {
                prepareReplica(stored, settings, founder, peers);
            } else {
                prepare(stored, settings, founder, identity);
            }
        }
        // A restore may have added settings, so they are loaded again.
        Node node = repair.start(
                folder,
                () -> Node.start(
                        NodeSettings.of(loader.get(), folder.root(), "", clusterToken),
                        loader.get(),
                        loader,
                        null,
                        this));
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
        peers.discardIfDropped();
        if (folder.hasData()) {
            prepare(stored, settings, founder, null);
            return;
        }
        NodeSetup.of(folder, stored).write();
        markEmbedded();
        JoinToken issued = peers.awaitToken(() -> founder.attempt(settings.firstMember()));
        if (issued != null) {
            join(stored, settings, issued);
        } else if (!founder.hasRestored()) {
            found(stored);
        }
    }

    private void prepare(
            Map<SettingKey, String> stored,
            NodeSettings settings,
            FounderRestore founder,
            @Nullable MemberIdentity identity)
            throws IOException {
        if (token != null && identity != null && token.clusterId() != 0 && token.clusterId() != identity.clusterId()) {
            throw new IOException(
                    "the data in " + folder.root()
                            + " belongs to another cluster than the join token; omit the token to keep the data, or move the data aside with quorlite reset");
        }
        boolean admitted = JoinTicket.read(folder).isPresent() && new PkiDirectory(folder.pki()).hasNode();
        if (admitted || (folder.hasData() && folder.isInitialised())) {
            return;
        }
        if (folder.hasData()
                && !(init && QuorumLoss.inspect(folder.root()).members().size() == 1)) {
            throw new IOException("the data in " + folder.root()
                    + " has no cluster CA; remove all other members from its cluster, and start this node with init()");
        }
        if (token != null) {
            join(stored, settings, token);
        } else if (init && !OldData.isUnfinishedJoin(folder)) {
            AgentException objection = folder.hasData()
                    ? null
                    : founder.objection("To bring the cluster back, run quorlite restore --no-start.");
            if (objection != null) {
                throw objection;
            }
            found(stored);
        } else {
            throw new IOException(
                    folder.root()
                            + " has no node, or an unfinished join; call join(token), or init() with an empty directory for a new cluster");
        }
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

    private void markEmbedded() throws IOException {
        if (!folder.isEmbedded()) {
            DurableFile.replace(folder.embeddedMarker(), "");
        }
    }

    @Override
    public void configure(DatastoreConfig.Builder config) {
        sql.accept(config);
    }

    @Override
    public void opened(Datastore store) throws IOException {
        markEmbedded();
        JoinTicket.delete(folder); // the store has saved the ticket's IDs
    }

    @Override
    public void stop() {
        throw folder.managedByApplication();
    }
}
