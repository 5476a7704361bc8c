package io.quorlite.server.internal.grpc;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.quorlite.common.internal.HeapBudget;
import io.quorlite.server.internal.flow.AcceptLimit;
import io.quorlite.server.internal.flow.ErrorStatuses;
import io.quorlite.server.internal.flow.ReachedLimits;
import io.quorlite.server.internal.flow.RequestMemory;
import io.quorlite.server.internal.flow.RequestMeter;
import io.quorlite.server.internal.flow.RequestPacer;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.flow.ResponseMeter;
import io.quorlite.server.internal.http.CorsPolicy;
import io.quorlite.server.internal.http.HttpMethods;
import io.quorlite.server.internal.http.HttpPaths;
import io.quorlite.server.internal.http.HttpReply;
import io.quorlite.server.internal.http.HttpServerContext;
import io.quorlite.server.internal.http.ServiceFamily;
import io.quorlite.server.internal.loop.DedicatedLoops;
import io.quorlite.server.internal.metrics.CallCounts;
import io.quorlite.server.internal.metrics.Descriptors;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The server for the client port. It serves groups of gRPC services ({@link ServiceFamily}) and their HTTP endpoints,
 * such as health checks and metrics, all on the same addresses and under the same client limits. Thread-safe.
 */
public final class GrpcServer {
    /** The connection limit of the listeners that serve only health checks and metrics. */
    private static final int PROBE_CONNECTIONS_MAX = 64;

    /** Enough connections for a Kubernetes API server, which opens one per resource type. */
    private static final int RESERVED_CONNECTIONS_MAX = 256;

    private static final long STOP_GRACE_SECONDS = 2;

    /** The interval of the check for clients that have stopped reading their responses. */
    private static final long STALL_CHECK_MILLIS = 1_000;

    private final PortConfig config;
    private final List<ServiceFamily> families;
    private final List<ServerServiceDefinition> services = new ArrayList<>();
    private final HttpServerContext http;
    private final ResponseMemoryLimiter responseMemory;
    private final RequestMemory requestMemory;
    private final CallCounts calls;
    private final LeaderGate gate;
    private final ResponseMeter meter;
    private final MetadataLimit metadata = new MetadataLimit();
    private final AcceptLimit connections;
    private final Semaphore httpStreams;
    private final RequestPacer.Budget largeRequests = new RequestPacer.Budget();
    private final ServerEventLoops loops;
    private final DedicatedLoops dedicated;
    private final List<Server> servers = new ArrayList<>();
    private final List<Future<?>> timers;

    private GrpcServer(
            PortConfig config,
            ReplicationView replication,
            ResponseMemoryLimiter responseMemory,
            CallCounts calls,
            List<ServiceFamily> families,
            ServerEventLoops loops) {
        this.config = config;
        this.families = families;
        this.responseMemory = responseMemory;
        this.requestMemory = RequestMemory.of(
                HeapBudget.bytes(),
                PlatformDependent.maxDirectMemory(),
                config.messageBytesMax(),
                responseMemory.reached());
        this.calls = calls;
        this.gate = new LeaderGate(replication::hasLeader);
        this.meter = new ResponseMeter(config.clients().streamsMax());
        this.loops = loops;
        this.dedicated = new DedicatedLoops(
                DedicatedLoops.limit(
                        Descriptors.ofThisProcess(), config.clients().connectionsMax()),
                loops.workers());
        families.forEach(this::add);
        this.http = http(HttpPaths.of(families), new HttpMethods(families, services));
        // TCP and Unix sockets each have a reserve, so that local tools can connect when remote clients have used up
        // the rest. Anyone can connect to the SQL and probe listeners, so those have fixed shares.
        int kinds = (int) config.listeners().stream()
                .map(listener -> List.of(listener.isTcp(), listener.servesOnlySql()))
                .distinct()
                .count();
        int share = Math.max(1, config.clients().connectionsMax() / kinds);
        int reserved = Math.min(share, RESERVED_CONNECTIONS_MAX);
        int sharing = kinds - (config.listeners().stream().anyMatch(ClientListener::servesOnlySql) ? 1 : 0);
        Runnable reached = () -> responseMemory.reached().add(ReachedLimits.Limit.CONNECTIONS);
        AcceptLimit.Pool pool = new AcceptLimit.Pool(sharing * (share - reserved), reached);
        this.connections = new AcceptLimit("clients", reserved, pool);
        AcceptLimit local = new AcceptLimit("local clients", reserved, pool);
        AcceptLimit sql = new AcceptLimit("SQL clients", share, new AcceptLimit.Pool(0, reached));
        AcceptLimit probes = new AcceptLimit("monitoring clients", PROBE_CONNECTIONS_MAX);
        this.httpStreams = new Semaphore(config.clients().connectionsMax());
        // Sort the listeners so that the server's first address is a general-purpose TCP address, if there is one.
        config.listeners().stream()
                .sorted(Comparator.comparing(ClientListener::servesOnlyProbes)
                        .thenComparing(ClientListener::servesOnlySql)
                        .thenComparing(listener -> !listener.isTcp()))
                .forEach(listener -> servers.add(server(
                        listener,
                        listener.servesOnlyProbes()
                                ? probes
                                : listener.servesOnlySql() ? sql : listener.isTcp() ? connections : local)));
        this.timers = List.of(
                every(LeaderGate.intervalMillis(config.electionTimeout()), gate::electionTimeoutPassed),
                every(STALL_CHECK_MILLIS, this::checkStalledClients));
    }

    /**
     * Starts a server on the configured addresses. If startup fails, all resources are released.
     *
     * @param responseMemory limits the memory of unread responses; the services in {@code families} must use the same
     *     instance
     * @param calls receives the metrics of all calls
     * @throws IOException if an address cannot be bound; the message names the address
     */
    public static GrpcServer start(
            PortConfig config,
            ReplicationView replication,
            ResponseMemoryLimiter responseMemory,
            CallCounts calls,
            List<ServiceFamily> families)
            throws IOException {
        GrpcLog.install();
        ServerEventLoops loops = ServerEventLoops.open();
        GrpcServer server;
        try {
            server = new GrpcServer(config, replication, responseMemory, calls, families, loops);
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
        try {
            for (Server one : server.servers) {
                one.start();
            }
        } catch (IOException | RuntimeException e) {
            server.stop();
            throw e;
        }
        return server;
    }

    /** Returns the number of TCP connections that are being served. */
    public int connections() {
        return connections.open();
    }

    /** Returns the addresses that the server listens on. */
    public List<SocketAddress> addresses() {
        List<SocketAddress> addresses = new ArrayList<>();
        for (Server server : servers) {
            addresses.addAll(server.getListenSockets());
        }
        return addresses;
    }

    /**
     * Handles a request for an HTTP health, version or metrics endpoint in process, without a network connection.
     * {@code uri} is a path with an optional query.
     */
    public CompletableFuture<HttpReply> probe(String method, String uri) {
        return http.probes().handle(method, uri);
    }

    /**
     * Stops the server: rejects new calls, closes streams, and waits up to two seconds for calls in flight. Idempotent.
     */
    public void stop() {
        timers.forEach(timer -> timer.cancel(false));
        servers.forEach(Server::shutdown);
        families.forEach(ServiceFamily::stop);
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_GRACE_SECONDS);
        try {
            for (Server server : servers) {
                server.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        servers.forEach(Server::shutdownNow);
        dedicated.close();
        loops.close();
    }

    private void checkStalledClients() {
        responseMemory.evictStalledClients();
        requestMemory.rejectStalledRequests();
        families.forEach(ServiceFamily::checkStalledClients);
    }

    private Future<?> every(long millis, Runnable task) {
        return loops.workers().scheduleAtFixedRate(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    private HttpServerContext http(HttpPaths paths, HttpMethods methods) {
        return new HttpServerContext(
                paths, methods, new CorsPolicy(config.pageOrigins()), responseMemory, calls, config.messageBytesMax());
    }

    private HttpServerContext http(ClientListener listener) {
        if (listener.servesOnlySql()) {
            // Anyone can send request bodies to this listener, so it gets its own memory limit and cannot starve other
            // clients.
            long bytesMax = Math.max(config.clients().answerBytesMax() / 8, 3L * config.messageBytesMax());
            return new HttpServerContext(
                    new HttpPaths(Map.of()),
                    HttpMethods.forTokens(families),
                    http.cors(),
                    new ResponseMemoryLimiter(bytesMax),
                    calls,
                    config.messageBytesMax());
        }
        if (listener.protocols().contains(ClientListener.Protocol.JSON)) {
            return http;
        }
        HttpPaths paths =
                listener.servesOnlyProbes() ? http.probes().appending("/metrics", config.hostMetrics()) : http.probes();
        return http(paths, new HttpMethods(List.of(), services));
    }

    private Server server(ClientListener listener, AcceptLimit accepted) {
        SocketAddress address = loops.bindable(listener.address());
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address);

        KeepAlive keepAlive = config.keepAlive();
        builder.protocolNegotiator(new PrefaceNegotiator(
                        http(listener), listener, dedicated, httpStreams, largeRequests, requestMemory, keepAlive))
                .channelFactory(() -> loops.listening(address, accepted))
                .bossEventLoopGroup(loops.acceptor())
                .workerEventLoopGroup(loops.workers())
                .directExecutor()
                // An HTTP/1.1 connection never completes gRPC's handshake, so the negotiator has this timeout.
                .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(keepAlive.clientIntervalMin().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(false)
                .keepAliveTime(
                        keepAlive.interval().isZero()
                                ? Long.MAX_VALUE
                                : keepAlive.interval().toNanos(),
                        TimeUnit.NANOSECONDS)
                .keepAliveTimeout(keepAlive.timeout().toNanos(), TimeUnit.NANOSECONDS)
                .maxInboundMessageSize(config.messageBytesMax())
                .maxInboundMetadataSize(MetadataLimit.READ_BYTES_MAX)
                .maxConcurrentCallsPerConnection(config.concurrentStreamsMax())
                .flowControlWindow(RequestPacer.INITIAL_WINDOW_BYTES)
                .addStreamTracerFactory(calls)
                .intercept(metadata);
        if (listener.isTcp()) {
            builder.withChildOption(ChannelOption.TCP_NODELAY, true);
        } else {
            // gRPC sets SO_KEEPALIVE on every connection. Unix sockets lack the option and would log a warning each
            // time.
            builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
        }
        return builder.addServices(services).build();
    }

    /**
     * Registers a group of gRPC services, wrapped with the interceptors and metrics that apply to both gRPC and
     * HTTP/1.1 calls.
     */
    private void add(ServiceFamily family) {
        ErrorStatuses errors = new ErrorStatuses(family::status);
        ServerInterceptor metered = meter.interceptor(errors, family::waits);
        ServerInterceptor guarded = gate.interceptor(errors.noLeader());
        for (BindableService service : family.services()) {
            ServerServiceDefinition definition =
                    MalformedRequests.wrap(service, metered, new RequestMeter(requestMemory, errors));
            calls.add(definition.getServiceDescriptor());
            services.add(ServerInterceptors.intercept(definition, guarded));
        }
    }
}
