package io.quorlite.etcd.internal.host;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.EtcdServices;
import io.quorlite.etcd.internal.ServerHostSettings;
import io.quorlite.etcd.internal.ServerLibraries;
import io.quorlite.etcd.internal.usage.RequestUsage;
import io.quorlite.internal.support.Loggers;
import io.quorlite.server.ClientLimits;
import io.quorlite.server.internal.flow.ReachedLimits;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.grpc.GrpcServer;
import io.quorlite.server.internal.grpc.ReplicationView;
import io.quorlite.server.internal.metrics.CallCounts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/** The implementation of {@code EtcdServer}, with the operations that only a node uses. Thread-safe. */
public final class RunningServer implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(RunningServer.class);

    private final EtcdServices services;
    private final CallCounts calls;
    private final ResponseMemoryLimiter responseMemory;
    private final GrpcServer server;
    private final ClientLimits limits;

    private RunningServer(
            EtcdServices services,
            CallCounts calls,
            ResponseMemoryLimiter responseMemory,
            GrpcServer server,
            ClientLimits limits) {
        this.limits = limits;
        this.services = services;
        this.calls = calls;
        this.responseMemory = responseMemory;
        this.server = server;
    }

    /**
     * Starts a server on the configured addresses. If startup fails, all resources are released.
     *
     * @param store the store to serve, which the caller still has to close
     * @param config the server's settings
     * @throws IOException if an address cannot be bound; the message names the address
     */
    public static RunningServer start(MemberStore store, EtcdServerConfig config) throws IOException {
        ServerLibraries.requireSupported();

        return start(store.direct(), config, ServerHostSettings.DEFAULT);
    }

    /** Starts a server for Quorlite's own node agent. */
    public static RunningServer start(MemberStore store, EtcdServerConfig config, ServerHostSettings host)
            throws IOException {
        ClientLimits clients = config.clientLimits();
        ReplicationView replication = new ReplicationView(
                store::recentReplication, () -> store.status().replication());
        ResponseMemoryLimiter responseMemory = new ResponseMemoryLimiter(clients.answerBytesMax());
        CallCounts calls = new CallCounts();
        EtcdServices services =
                new EtcdServices(store, config, host, replication, responseMemory, calls, clients.watchBytesMax());
        GrpcServer server =
                GrpcServer.start(host.port(config, clients), replication, responseMemory, calls, List.of(services));
        try {
            if (config.watchProgressInterval() != null) {
                store.watchProgressInterval(config.watchProgressInterval());
            }
        } catch (RuntimeException e) {
            server.stop();
            throw e;
        }
        LOG.info("serving the etcd {} API on {}", config.version(), server.addresses());
        return new RunningServer(services, calls, responseMemory, server, clients);
    }

    /** Returns the counters of client calls that the metrics endpoint reports. */
    public CallCounts calls() {
        return calls;
    }

    /** Returns the usage counters and the slow request log, for Quorlite's own node agent. */
    public RequestUsage usage() {
        return services.usage();
    }

    /** Returns how often clients have met each limit, for Quorlite's own node agent. */
    public ReachedLimits reachedLimits() {
        return responseMemory.reached();
    }

    /** Returns the resource limits that all clients share. */
    public ClientLimits clientLimits() {
        return limits;
    }

    /** Returns the number of TCP connections that are being served. */
    public int connections() {
        return server.connections();
    }

    /** Returns the size in bytes of the responses that clients have not read yet. */
    public long unreadBytes() {
        return responseMemory.bytes();
    }

    /** Returns the size in bytes of the events that are queued for watch clients. */
    public long queuedWatchBytes() {
        return services.queuedWatchBytes();
    }

    /**
     * Returns the first TCP port that the server listens on. Useful if the configured port was 0.
     *
     * @throws IllegalStateException if the server has no TCP address
     */
    public int port() {
        return addresses().stream()
                .filter(InetSocketAddress.class::isInstance)
                .map(address -> ((InetSocketAddress) address).getPort())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no TCP address among " + addresses()));
    }

    /** Returns the addresses that the server listens on. */
    public List<SocketAddress> addresses() {
        return server.addresses();
    }

    /**
     * Handles a request for etcd's HTTP health checks ({@code /health}, {@code /livez}, {@code /readyz}),
     * {@code /version} or {@code /metrics}, so that another HTTP server in this process can serve those paths too.
     *
     * @param method the HTTP method
     * @param uri the request path, optionally with a query
     */
    public CompletableFuture<ProbeReply> probe(String method, String uri) {
        return server.probe(method, uri).thenApply(ProbeReply::of);
    }

    /**
     * Stops the server: rejects new calls, closes streams, and waits up to two seconds for calls in flight. Idempotent.
     */
    public void stop() {
        server.stop();
    }

    /** Stops the server, like {@link #stop}. */
    @Override
    public void close() {
        stop();
    }
}
