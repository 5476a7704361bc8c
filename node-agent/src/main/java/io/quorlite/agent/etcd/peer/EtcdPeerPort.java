package io.quorlite.agent.etcd.peer;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.quorlite.agent.etcd.tls.FileTls;
import io.quorlite.internal.raft.transport.PeerPort;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.replication.PeerAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** The peer port as etcd's flags configure it. Besides the peer protocol, it serves {@link PeerRoutes}. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
public final class EtcdPeerPort implements PeerPort {
    private static final int THREADS = 4;
    private static final int OWN_SCHEME_INTERVAL = 4;
    private static final int HTTP_CONNECTIONS_MAX = 64;

    private final List<InetSocketAddress> addresses;
    private final @Nullable PeerAddress advertised;
    private final @Nullable FileTls tls;
    private final boolean checksClientAddress;
    private final PeerRoutes routes = new PeerRoutes();
    private final AtomicInteger httpConnections = new AtomicInteger();
    private final ThreadPoolExecutor executor = DaemonThreads.boundedPool(
            THREADS, HTTP_CONNECTIONS_MAX, Duration.ofSeconds(10), DaemonThreads.named("peer-http"));
    private final Map<PeerAddress, Integer> dialsWithOtherScheme = new ConcurrentHashMap<>();
    private volatile Function<PeerAddress, @Nullable FileTls> dialing;
    private volatile boolean announced;

    /**
     * Describes the port, without binding it.
     *
     * @param tls null for plaintext
     * @param checksClientAddress whether a peer must connect from an address that its certificate names
     */
    public EtcdPeerPort(
            List<InetSocketAddress> addresses,
            @Nullable PeerAddress advertised,
            @Nullable FileTls tls,
            boolean checksClientAddress) {
        this.addresses = List.copyOf(addresses);
        this.advertised = advertised;
        this.tls = tls;
        this.dialing = peer -> tls;
        this.checksClientAddress = checksClientAddress;
    }

    @Override
    public @Nullable PeerAddress advertised() {
        return advertised;
    }

    public PeerRoutes routes() {
        return routes;
    }

    /** Returns the certificates, or null for plaintext. */
    public @Nullable FileTls tls() {
        return tls;
    }

    /** Returns a client for the routes of other members. */
    public PeerClient client() {
        return new PeerClient(peer -> dialing.apply(peer));
    }

    /**
     * Makes connections follow the scheme in the member list, so that members can move to TLS one at a time. A member
     * with TLS dials without it only if the member list says so.
     *
     * @param certificates the certificates for dialing if this port is plaintext
     */
    public void followSchemes(Predicate<PeerAddress> usesTls, @Nullable FileTls certificates) {
        dialing = peer -> !usesTls.test(peer) ? null : tls != null ? tls : certificates;
    }

    /** Returns whether the cluster has committed this member's name and client URLs. */
    public boolean isAnnounced() {
        return announced;
    }

    @Override
    public void announced() {
        announced = true;
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return addresses;
    }

    @Override
    public boolean usesTls() {
        return tls != null;
    }

    @Override
    public void secureAccepted(ChannelPipeline pipeline) {
        if (tls != null) {
            SSLEngine engine = tls.accepting();
            pipeline.addLast(
                    new SslHandler(engine),
                    new PeerCertificateGate(tls, engine, checksClientAddress ? executor : null));
        }
    }

    @Override
    public void secureDialed(ChannelPipeline pipeline, PeerAddress peer) {
        FileTls chosen = dialing.apply(peer);
        // The member list is ahead of a peer between "member update" and its restart, and behind if that step was
        // skipped.
        if ((chosen != null) != usesTls()
                && dialsWithOtherScheme.merge(peer, 1, Integer::sum) % OWN_SCHEME_INTERVAL == 0) {
            chosen = tls;
        }
        if (chosen != null) {
            SSLEngine engine = chosen.dialing(peer);
            pipeline.addLast(new SslHandler(engine), new PeerCertificateGate(chosen, engine, null));
        }
    }

    @Override
    public void serveOtherProtocol(ChannelHandlerContext ctx) {
        ctx.channel().closeFuture().addListener(closed -> httpConnections.decrementAndGet());
        if (httpConnections.incrementAndGet() > HTTP_CONNECTIONS_MAX) {
            ctx.close();
        } else {
            PeerHttpHandler.install(ctx, routes, executor);
        }
    }
}
