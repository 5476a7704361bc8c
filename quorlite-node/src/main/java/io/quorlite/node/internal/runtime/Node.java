package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.internal.node.HostSettings;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.routes.AdminRoutes;
import io.quorlite.node.internal.admin.routes.BackupRoute;
import io.quorlite.node.internal.admin.routes.BackupScheduleRoute;
import io.quorlite.node.internal.admin.routes.ContinuousBackupRoutes;
import io.quorlite.node.internal.admin.routes.DatabaseRoutes;
import io.quorlite.node.internal.admin.routes.DefragRoute;
import io.quorlite.node.internal.admin.routes.JoinOperations;
import io.quorlite.node.internal.admin.routes.RestoreRoute;
import io.quorlite.node.internal.admin.routes.RunningConfiguration;
import io.quorlite.node.internal.admin.routes.TopRoute;
import io.quorlite.node.internal.admin.server.AdminServer;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.admin.server.StatusPage;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.admin.status.MissingBackupWarnings;
import io.quorlite.node.internal.admin.status.StatusSource;
import io.quorlite.node.internal.cluster.join.Admissions;
import io.quorlite.node.internal.cluster.join.JoinReconciler;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.cluster.settings.ClusterSettings;
import io.quorlite.node.internal.data.backup.BackupScheduler;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.LastManualBackup;
import io.quorlite.node.internal.data.backup.continuous.ContinuousBackup;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.Version;
import io.quorlite.node.internal.observe.activity.ActivityLog;
import io.quorlite.node.internal.observe.activity.Event;
import io.quorlite.node.internal.observe.activity.UsageSettings;
import io.quorlite.node.internal.observe.tracing.TraceSettings;
import io.quorlite.node.internal.observe.tracing.Traces;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A running node: the datastore, the etcd API server, the admin API and their background tasks. The admin API does not
 * wait for a leader, so a node without one can still report its status. Components stop in the reverse of their start
 * order, so that no request reaches a closed store.
 */
public final class Node implements AutoCloseable {

    private final MemberStore store;
    private final RunningServer server;
    private final StatusSource status;
    private final RunningConfiguration configuration;
    private final Routes routes;
    private final @Nullable JoinOperations joins;
    private final CompletableFuture<Void> clusterReplaced;
    private final NodeComponents components;

    private Node(
            MemberStore store,
            RunningServer server,
            StatusSource status,
            RunningConfiguration configuration,
            Routes routes,
            @Nullable JoinOperations joins,
            CompletableFuture<Void> clusterReplaced,
            NodeComponents components) {
        this.clusterReplaced = clusterReplaced;
        this.store = store;
        this.status = status;
        this.server = server;
        this.configuration = configuration;
        this.routes = routes;
        this.joins = joins;
        this.components = components;
    }

    /** Starts all components. If one fails to start, stops those that were already started. */
    public static Node start(
            NodeSettings settings,
            Configuration configuration,
            Supplier<Configuration> reloader,
            @Nullable FrontEnd frontEnd,
            Hosting hosting)
            throws IOException, InterruptedException {
        NodeComponents components = new NodeComponents();
        try {
            if (frontEnd != null && components.add(frontEnd).prepare(configuration)) {
                Configuration restored = reloader.get();
                return start(
                        NodeSettings.ofFrontEnd(restored, settings.dataDirectory()),
                        restored,
                        reloader,
                        frontEnd,
                        hosting,
                        components);
            }
            return start(settings, configuration, reloader, frontEnd, hosting, components);
        } catch (IOException | InterruptedException | RuntimeException e) {
            components.close();
            throw e;
        }
    }

    private static Node start(
            NodeSettings settings,
            Configuration configuration,
            Supplier<Configuration> reloader,
            @Nullable FrontEnd frontEnd,
            Hosting hosting,
            NodeComponents components)
            throws IOException, InterruptedException {
        DataFolder folder = new DataFolder(settings.dataDirectory());
        Security security = settings.secured() ? Security.open(settings, folder) : null;
        if (security != null) {
            security.requireCurrentCluster();
        }

        boolean hadData = folder.hasData();
        MemberStore store = components.add(
                frontEnd == null
                        ? MemberStore.open(datastore(settings, folder, security, hosting), HostSettings.DEFAULT)
                        : frontEnd.openStore(settings.datastore()));
        StatusSource.publishStarting(store.membership());
        Configuration firstStart = !hadData && isEmptyFounder(store, folder) ? configuration : null;

        UpgradeCleanup.deleteOnFinalize(store, folder);
        components.add(RunFiles.create(folder));
        hosting.opened(store);
        if (security != null) {
            components.add(security).begin(store);
        }
        ClusterSettings shared = components.add(ClusterSettings.start(store, folder, configuration));
        // Register the continuous backup before the client ports, so that it stops after they close and uploads the
        // last writes.
        ContinuousBackup continuous = components.add(ContinuousBackup.start(
                store, settings.name(), folder, shared, firstStart, () -> Security.exportCa(security, store)));
        LocalNode local = local(settings, store, security, frontEnd, hosting);
        StatusSource status = components.add(new StatusSource(local, frontEnd == null ? null : frontEnd::statusOf));
        status.adviseFor(folder);
        DefragRoute defragmentation = new DefragRoute(local, frontEnd);
        if (frontEnd != null) {
            frontEnd.serveStatus(status::local);
            status.reportWarnings(frontEnd::warnings);
            frontEnd.serveDefragmentation(defragmentation::defragmentLocally);
        }
        RunningServer server = components.add(ClientPorts.start(local, settings, folder, security, frontEnd));
        status.serving(server.reachedLimits());
        UsageSettings.of(configuration).applyTo(server.usage());
        Admissions admissions = security == null ? null : security.admissions(store);
        TraceSettings.of(configuration)
                .ifPresent(tracing -> server.calls()
                        .listener(components.add(Traces.start(
                                tracing.endpoint(), tracing.samplesPerMillion(), resourceAttributes(local)))));
        AdminRoutes.Secured secured = security == null || admissions == null
                ? null
                : new AdminRoutes.Secured(
                        admissions, security.certificates(), components.add(security.rotation(store)));
        BackupScheduler backupScheduler = components.add(BackupScheduler.start(
                store,
                settings.name(),
                folder.staging(),
                () -> BackupSettings.of(shared.ofScheduledBackups(), settings.dataDirectory()),
                () -> Security.exportCa(security, store)));

        status.reportWarnings(() -> MissingBackupWarnings.of(
                store.system(), store.databases().names(), backupScheduler.settings(), Instant.now()));
        status.reportWarnings(() -> Stream.ofNullable(backupScheduler.divergedBackups())
                .map(text -> new ClusterStatus.Warning(ClusterStatus.Warning.BACKUP_DIVERGED, text))
                .toList());
        shared.listen(effective -> {
            store.historyRetention(RetentionSettings.of(effective));
            backupScheduler.reload();
        });
        status.reportScheduledBackups(backupScheduler::isOn);
        String directory = folder.root().toAbsolutePath().normalize().toString();
        NodeRecord known = security == null
                ? null
                : new NodeRecord(
                        settings.name(),
                        settings.adminAdvertise(),
                        Version.current(),
                        hosting.isManagedByStart() ? directory : null);
        Registration registration = components.add(new Registration(store, known, configuration));
        RunningConfiguration running = new RunningConfiguration(
                configuration, reloader, new LiveSettings(store, server, security, shared, registration, hosting));
        BackupScheduleRoute schedule = new BackupScheduleRoute(store.system(), backupScheduler::settings);
        ActivityLog activity = components.add(
                ActivityLog.start(settings.name(), directory, store, server.calls(), certificates(store, security)));
        status.reportFsyncs(activity::fsyncs);
        PeerRecorder peers = components.add(PeerRecorder.start(folder, store, security != null));
        activity.repeat(server.usage().counters()::tick);
        activity.repeat(() -> status.space().newWarning().ifPresent(text -> activity.record(Event.Kind.TROUBLE, text)));
        BackupRoute backups =
                new BackupRoute(store, () -> backupScheduler.settings().passphraseFile() != null, () -> {
                    activity.record(Event.Kind.BACKUP, "manual backup created on " + settings.name());
                    LastManualBackup.publish(store.system(), settings.name(), Instant.now());
                });
        Routes routes = AdminRoutes.create(local, status, running, server, folder, secured, defragmentation)
                .add("GET", BackupScheduleRoute.PATH, schedule::show)
                .add("POST", BackupScheduleRoute.PATH, schedule::change);
        backups.addTo(routes, () -> Security.exportCa(security, store));
        DatabaseRoutes.add(routes, store.databases(), backups);
        ContinuousBackupRoutes.add(routes, continuous, shared);
        RestoreRoute.add(
                routes,
                store,
                shared,
                folder.staging(),
                revision -> activity.record(
                        Event.Kind.BACKUP, "all data was restored from a backup; revisions continue from " + revision));
        StatusPage.add(routes, activity);
        TopRoute.add(routes, local, server.usage(), status.space());
        AdminServer admin = components.add(new AdminServer(routes));
        CompletableFuture<Void> replaced = new CompletableFuture<>();
        if (security != null && admissions != null) {
            replaced = components.add(security.watchOldCluster(store, peers)).replaced();
            JoinReconciler joining = components.add(security.joinReconciler(store, admissions));
            joining.start();
            admin.listen(settings.listenAdmin(), security.certificates().tls(), security::caller);
        }
        // open the Unix socket last, so that a client that can connect knows that all components have started
        admin.listen(folder.adminSocket());
        return new Node(
                store,
                server,
                status,
                running,
                routes,
                admissions == null ? null : new JoinOperations(local, admissions),
                replaced,
                components);
    }

    /** Returns whether a new store neither joins a cluster nor has taken over etcd's data. */
    private static boolean isEmptyFounder(MemberStore store, DataFolder folder) throws IOException {
        MemberIdentity identity = IdentityFile.find(folder.root());
        return identity != null && !identity.initialMembers().isEmpty() && store.revision() <= 1;
    }

    /** Returns the OpenTelemetry resource attributes that identify this node. */
    private static Map<String, String> resourceAttributes(LocalNode node) {
        return Map.of(
                "service.name", "quorlite",
                "service.namespace", NodeRecord.hex(node.store().status().clusterId()),
                "service.instance.id", node.name(),
                "service.version", node.version());
    }

    private static DatastoreConfig datastore(
            NodeSettings settings, DataFolder folder, @Nullable Security security, Hosting hosting) throws IOException {
        DatastoreConfig.Builder config = settings.datastore();
        hosting.configure(config);
        if (security != null) {
            config.peerAdvertise(settings.peerAdvertise())
                    .peerSecurity(security.certificates().peerSecurity())
                    .roleTargets(settings.targets());
            if (!folder.hasData()) {
                JoinTicket.read(folder).ifPresent(ticket -> config.invitation(ticket.invitation()));
            }
        }
        return config.build();
    }

    private static LocalNode local(
            NodeSettings settings,
            MemberStore store,
            @Nullable Security security,
            @Nullable FrontEnd frontEnd,
            Hosting hosting) {
        String admin = security == null ? null : settings.adminAdvertise();
        return new LocalNode(
                settings.name(),
                Version.current(),
                frontEnd != null
                        ? frontEnd.addresses()
                        : new NodeStatus.Addresses(
                                settings.clientUrls(), settings.listenPeer().toString(), admin),
                store,
                store.system(),
                store.membership(),
                security == null ? null : security.clientContext(),
                frontEnd != null
                        ? frontEnd::certificateExpiry
                        : () -> security == null ? null : security.certificateExpiry(),
                hosting::stop);
    }

    private static ActivityLog.Certificates certificates(MemberStore store, @Nullable Security security) {
        return security == null
                ? ActivityLog.Certificates.NONE
                : new ActivityLog.Certificates(
                        security::certificateExpiry, () -> new CaRecords(store.system()).names());
    }

    public MemberStore store() {
        return store;
    }

    /**
     * Returns a future that completes when the node has stopped: with null after a normal close, or exceptionally with
     * the reason why the process must exit.
     */
    public CompletableFuture<?> ended() {
        return CompletableFuture.anyOf(store.terminated(), clusterReplaced);
    }

    /** Returns the cluster's status. Blocks until every member has responded or timed out. */
    public ClusterStatus cluster() {
        return status.cluster();
    }

    /** Returns the join operations of a node whose cluster has its own CA. */
    public JoinOperations joins() {
        return Objects.requireNonNull(joins);
    }

    /**
     * Adds a component of the host, which is stopped before the node's own. Call it on the thread that has started the
     * node.
     */
    public <T extends AutoCloseable> T attach(T component) {
        return components.add(component);
    }

    public Routes routes() {
        return routes;
    }

    public RunningConfiguration configuration() {
        return configuration;
    }

    public RunningServer server() {
        return server;
    }

    /** Returns whether a linearizable read succeeds on this node within {@code millis}. */
    public boolean isReady(long millis) throws InterruptedException {
        try {
            store.checkLinearizable().get(millis, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    @Override
    public void close() {
        components.close();
    }
}
