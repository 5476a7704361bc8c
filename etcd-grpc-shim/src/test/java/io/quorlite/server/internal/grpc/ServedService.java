package io.quorlite.server.internal.grpc;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.util.concurrent.GlobalEventExecutor;
import io.quorlite.server.internal.flow.ReachedLimits;
import io.quorlite.server.internal.flow.RequestMemory;
import io.quorlite.server.internal.flow.RequestPacer;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.http.CorsPolicy;
import io.quorlite.server.internal.http.HttpMethods;
import io.quorlite.server.internal.http.HttpPaths;
import io.quorlite.server.internal.http.HttpServerContext;
import io.quorlite.server.internal.http.ServiceFamily;
import io.quorlite.server.internal.loop.DedicatedLoops;
import io.quorlite.server.internal.metrics.CallCounts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Serves one gRPC service and some probes on a separate port. The test decides when election timeouts elapse. */
public final class ServedService implements AutoCloseable {
    private final LeaderGate gate;
    private final Server server;

    public ServedService(
            BindableService service,
            Map<String, ServiceFamily.Probe> probes,
            BooleanSupplier hasLeader,
            Status noLeader)
            throws IOException {
        this(service, probes, hasLeader, noLeader, new DedicatedLoops(100, GlobalEventExecutor.INSTANCE));
    }

    public ServedService(
            BindableService service,
            Map<String, ServiceFamily.Probe> probes,
            BooleanSupplier hasLeader,
            Status noLeader,
            DedicatedLoops dedicated)
            throws IOException {
        gate = new LeaderGate(hasLeader);
        ServerServiceDefinition served =
                ServerInterceptors.intercept(MalformedRequests.wrap(service), gate.interceptor(noLeader));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = NettyServerBuilder.forAddress(address)
                .protocolNegotiator(new PrefaceNegotiator(
                        new HttpServerContext(
                                new HttpPaths(probes),
                                new HttpMethods(List.of(), List.of(served)),
                                new CorsPolicy(Set.of()),
                                new ResponseMemoryLimiter(Long.MAX_VALUE),
                                new CallCounts(),
                                1 << 20),
                        ClientListener.of(List.of(address), null).get(0),
                        dedicated,
                        new Semaphore(100),
                        new RequestPacer.Budget(),
                        RequestMemory.of(1L << 30, 1L << 30, 0, new ReachedLimits(System::nanoTime)),
                        KeepAlive.DEFAULT))
                .directExecutor()
                .addService(served)
                .build()
                .start();
    }

    public int port() {
        return server.getPort();
    }

    public void electionTimeoutPassed() {
        gate.electionTimeoutPassed();
    }

    @Override
    public void close() throws InterruptedException {
        server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }
}
