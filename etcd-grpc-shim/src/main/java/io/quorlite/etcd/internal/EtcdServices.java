package io.quorlite.etcd.internal;

import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.auth.AuthInterceptor;
import io.quorlite.etcd.internal.auth.CallerTokens;
import io.quorlite.etcd.internal.auth.PasswordLogin;
import io.quorlite.etcd.internal.auth.Passwords;
import io.quorlite.etcd.internal.codec.NodeIdentity;
import io.quorlite.etcd.internal.codec.ProtoMapper;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.internal.codec.WatchEncoder;
import io.quorlite.etcd.internal.metrics.EtcdMetrics;
import io.quorlite.etcd.internal.metrics.Probes;
import io.quorlite.etcd.internal.metrics.RequestMetrics;
import io.quorlite.etcd.internal.metrics.StoreProbes;
import io.quorlite.etcd.internal.service.AuthService;
import io.quorlite.etcd.internal.service.ClusterService;
import io.quorlite.etcd.internal.service.ElectionService;
import io.quorlite.etcd.internal.service.HealthService;
import io.quorlite.etcd.internal.service.KvService;
import io.quorlite.etcd.internal.service.LeaseService;
import io.quorlite.etcd.internal.service.LockService;
import io.quorlite.etcd.internal.service.MaintenanceService;
import io.quorlite.etcd.internal.service.RequestLimits;
import io.quorlite.etcd.internal.service.WatchService;
import io.quorlite.etcd.internal.usage.RequestUsage;
import io.quorlite.server.internal.access.AccessTable;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.access.OperationGroup;
import io.quorlite.server.internal.access.ServerPort;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.grpc.ReplicationView;
import io.quorlite.server.internal.http.HttpPostMethod;
import io.quorlite.server.internal.http.HttpService;
import io.quorlite.server.internal.http.ServiceFamily;
import io.quorlite.server.internal.metrics.CallCounts;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The etcd API of a {@link MemberStore}, as plugged into the gRPC server: the gRPC services, the HTTP health and
 * metrics endpoints, and the mapping of exceptions to gRPC statuses.
 */
public final class EtcdServices implements ServiceFamily {
    private final RequestUsage usage = new RequestUsage(System::nanoTime);
    private final WatchService watches;
    private final MaintenanceService maintenance;
    private final LockService locks;
    private final ElectionService elections;
    private final AuthService auth;
    private final SqlServices sql;
    private final List<BindableService> services;
    private final Map<String, Probe> probes;
    private final Map<String, HttpPostMethod> posts;

    /**
     * Creates etcd's services for a store.
     *
     * @param calls the server's gRPC call counters, for the metrics endpoint
     * @param watchBytesMax the limit of queued events over all watch clients, in bytes
     */
    public EtcdServices(
            MemberStore store,
            EtcdServerConfig config,
            ServerHostSettings host,
            ReplicationView replication,
            ResponseMemoryLimiter responseMemory,
            CallCounts calls,
            long watchBytesMax) {
        DatastoreStatus status = store.status();
        NodeIdentity identity =
                new NodeIdentity(status.clusterId(), status.replication().memberId(), replication::term);
        RequestLimits limits = new RequestLimits(config.requestBytesMax());
        ProtoMapper mapper = new ProtoMapper(identity, responseMemory);
        AccessConfig access = host.access();
        CallerTokens tokens = access.tokens().tokens(store.logins());

        AuthInterceptor authInterceptor = new AuthInterceptor(store, access, tokens);
        Passwords passwords = new Passwords(access.bcryptCost());
        this.auth = new AuthService(
                store, authInterceptor, mapper, passwords, new PasswordLogin(store.logins(), passwords, tokens));
        this.watches = new WatchService(
                authInterceptor::watch,
                new WatchEncoder(identity, limits.messageBytesMax()),
                WatchService.QUEUE_BYTES_MAX,
                watchBytesMax);
        this.maintenance = new MaintenanceService(store, authInterceptor, mapper, config);
        this.locks = new LockService(authInterceptor, mapper);
        this.elections = new ElectionService(authInterceptor, mapper);
        this.sql = new SqlServices(store, authInterceptor, tokens, usage);
        RequestMetrics requests = new RequestMetrics();
        this.services = Stream.<BindableService>of(
                        new LazyService(
                                "etcdserverpb.KV",
                                new KvService(authInterceptor, mapper, limits, responseMemory, requests)::definition),
                        new LazyService("etcdserverpb.Watch", watches),
                        new LazyService("etcdserverpb.Lease", new LeaseService(store, authInterceptor, mapper)),
                        new LazyService("etcdserverpb.Cluster", new ClusterService(store, mapper, host.learnersMax())),
                        new LazyService("etcdserverpb.Maintenance", maintenance),
                        new LazyService("etcdserverpb.Auth", auth),
                        new LazyService("v3lockpb.Lock", locks),
                        new LazyService("v3electionpb.Election", elections),
                        sql.grpc(),
                        new LazyService("grpc.health.v1.Health", new HealthService()),
                        new LazyService("grpc.reflection.v1.ServerReflection", ProtoReflectionServiceV1.newInstance()),
                        new LazyService("grpc.reflection.v1alpha.ServerReflection", legacyReflection()))
                .map(service -> service.equals(sql.grpc())
                        ? authInterceptor.wrap(service)
                        : requests.wrap(usage.wrap(authInterceptor.wrap(service), this::waits)))
                .toList();
        Probes health = new Probes(new StoreProbes(store), config.version(), config.clusterVersion());
        EtcdMetrics metrics = new EtcdMetrics(
                store, calls, requests, health.metrics(), sql::addMetrics, config.version(), config.clusterVersion());
        Map<String, Probe> all = health.byPath();
        all.put("/metrics", query -> metrics.render());
        all.keySet().forEach(EtcdServices::requireOpenProbe);
        this.probes = Map.copyOf(all);
        this.posts = JsonPaths.of(services);
    }

    /**
     * Checks that the {@link AccessTable} opens a path to every role of the client port, because no request is checked.
     */
    private static void requireOpenProbe(String path) {
        int check = path.indexOf('/', 1);
        OperationGroup group = AccessTable.groupOf("GET " + (check < 0 ? path : path.substring(0, check) + "/{check}"));
        for (CallerRole role : CallerRole.values()) {
            if (ServerPort.CLIENT.accepts(role) && !ServerPort.CLIENT.allows(role, group)) {
                throw new IllegalStateException("the access table denies " + path + " to the role " + role);
            }
        }
    }

    /** Returns the v1alpha reflection service, which tools from before 2023 use. */
    @SuppressWarnings("deprecation") // v1alpha is deprecated
    private static BindableService legacyReflection() {
        return ProtoReflectionService.newInstance();
    }

    @Override
    public List<BindableService> services() {
        return services;
    }

    @Override
    public Map<String, Probe> probes() {
        return probes;
    }

    @Override
    public Map<String, HttpPostMethod> posts() {
        return posts;
    }

    @Override
    public Map<String, HttpService> httpServices(boolean tokenRequired) {
        return Map.of("/sql", sql.http(tokenRequired));
    }

    @Override
    public boolean waits(String method) {
        return method.equals(LockService.BLOCKING_METHOD) || method.equals(ElectionService.BLOCKING_METHOD);
    }

    @Override
    public Status status(Throwable failure) {
        return StatusMapper.of(failure);
    }

    @Override
    public void checkStalledClients() {
        watches.closeStalledStreams();
        sql.runHousekeeping();
    }

    @Override
    public void stop() {
        watches.stop();
        maintenance.stop();
        locks.stop();
        elections.stop();
        sql.stop();
        auth.stop();
    }

    public RequestUsage usage() {
        return usage;
    }

    /** Returns the size in bytes of the events that are queued for watch clients. */
    public long queuedWatchBytes() {
        return watches.queuedBytes();
    }
}
