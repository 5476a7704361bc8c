package io.quorlite.node.internal.runtime;

import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.ServerHostSettings;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.support.EventLoops;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.admin.status.NodeMetrics;
import io.quorlite.node.internal.cluster.pki.EtcdCaller;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.MemoryProfile;
import io.quorlite.replication.PeerAddress;
import io.quorlite.server.internal.grpc.ClientListener;
import io.quorlite.server.internal.grpc.ConnectionSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts the etcd API server on a node's client addresses, its Unix socket and its metrics and SQL ports. */
final class ClientPorts {
    private ClientPorts() {}

    static RunningServer start(
            LocalNode node,
            NodeSettings settings,
            DataFolder folder,
            @Nullable Security security,
            @Nullable FrontEnd frontEnd)
            throws IOException, InterruptedException {
        // A socket is created with the umask, and its clients act as root. Close its directory until it is private.
        String mode = FileModes.get(folder.run());
        FileModes.set(folder.run(), "rwx------");
        RunningServer server = listen(node, settings, folder, security, frontEnd);
        try {
            if (Files.exists(folder.etcdSocket())) {
                FileModes.set(folder.etcdSocket(), DurableFile.OWNER_ONLY);
            }
            FileModes.set(folder.run(), mode);
            return server;
        } catch (IOException e) {
            server.stop();
            throw e;
        }
    }

    private static RunningServer listen(
            LocalNode node,
            NodeSettings settings,
            DataFolder folder,
            @Nullable Security security,
            @Nullable FrontEnd frontEnd)
            throws IOException, InterruptedException {
        EtcdServerConfig.Builder config = EtcdServerConfig.builder()
                .electionTimeout(settings.electionTimeout())
                .requestBytesMax(settings.requestBytesMax())
                .pageOrigins(settings.pageOrigins());
        CompletableFuture<RunningServer> started = new CompletableFuture<>();
        // Rendering the metrics reads the status of the Raft log and of the disk, so it must not run on an event loop
        // that serves clients.
        Supplier<CompletableFuture<String>> nodeMetrics =
                () -> started.thenApplyAsync(server -> NodeMetrics.text(node, server));
        RunningServer server = frontEnd != null
                ? frontEnd.startServer(node.store(), config.listen(localSocket(folder)), nodeMetrics)
                : RunningServer.start(
                        node.store(),
                        complete(config, settings, folder, security),
                        ServerHostSettings.DEFAULT
                                .withListeners(optionalListeners(settings, security))
                                .withHostMetrics(nodeMetrics)
                                .withNativeTls(MemoryProfile.current().equals("standard"))
                                .withRoles(EtcdCaller::roleOf)
                                .withAccess(access(settings)));
        started.complete(server);
        return server;
    }

    private static EtcdServerConfig complete(
            EtcdServerConfig.Builder config, NodeSettings settings, DataFolder folder, @Nullable Security security)
            throws IOException {
        for (PeerAddress address : settings.listenClient()) {
            config.listen(address.host(), address.port());
        }
        if (security != null) {
            config.security(
                    new EtcdServerConfig.Security(security.certificates().tls(), security.etcdCheck()));
        }
        if (security != null || settings.listenClient().isEmpty()) {
            if (EventLoops.hasUnixSockets()) {
                config.listen(localSocket(folder));
            } else if (settings.listenClient().isEmpty()) {
                config.listen("127.0.0.1", 0); // the server needs an address
            }
        }
        return config.build();
    }

    /** No login is needed on the Unix socket, which file permissions protect, or with an admin or node certificate. */
    private static AccessConfig access(NodeSettings settings) {
        return new AccessConfig(settings.tokens(), AccessConfig.DEFAULT.bcryptCost(), EtcdCaller::of, true);
    }

    private static List<ClientListener> optionalListeners(NodeSettings settings, @Nullable Security security) {
        List<ClientListener> listeners = new ArrayList<>();
        PeerAddress metrics = settings.listenMetrics();
        if (metrics != null) {
            listeners.add(listener(metrics, null, ClientListener.Protocol.PROBES));
        }
        PeerAddress sql = settings.listenSql();
        if (sql != null && security != null) {
            listeners.add(listener(
                    sql,
                    ConnectionSecurity.withoutClientCertificates(
                            security.certificates().tls()),
                    ClientListener.Protocol.SQL_WITH_TOKEN));
        }
        return listeners;
    }

    private static ClientListener listener(
            PeerAddress address, @Nullable ConnectionSecurity tls, ClientListener.Protocol protocol) {
        InetSocketAddress socket = new InetSocketAddress(address.host(), address.port());
        return new ClientListener(
                socket, tls == null, tls, Set.of(protocol), false, ClientListener.defaultHosts(socket));
    }

    private static UnixDomainSocketAddress localSocket(DataFolder folder) throws IOException {
        Files.deleteIfExists(folder.etcdSocket());
        return UnixDomainSocketAddress.of(folder.etcdSocket());
    }
}
