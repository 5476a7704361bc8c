package io.quorlite.etcd.internal;

import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.service.RequestLimits;
import io.quorlite.server.ClientLimits;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.server.internal.grpc.ClientListener;
import io.quorlite.server.internal.grpc.ConnectionSecurity;
import io.quorlite.server.internal.grpc.KeepAlive;
import io.quorlite.server.internal.grpc.PortConfig;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The etcd API server settings that are available only to Quorlite's own node agent.
 *
 * @param listeners the addresses to serve besides those in the server's configuration
 * @param learnersMax the number of learners at which the membership API rejects another learner
 * @param hostMetrics supplies extra text to append to {@code /metrics} on listeners that serve only health checks and
 *     metrics
 * @param roles returns the role of a client certificate on the configuration's addresses
 * @param nativeTls whether the configuration's addresses use BoringSSL, which requires that the cluster's CA issues all
 *     certificates
 * @param access how clients authenticate while authentication is enabled
 */
public record ServerHostSettings(
        List<ClientListener> listeners,
        KeepAlive keepAlive,
        int learnersMax,
        Supplier<CompletableFuture<String>> hostMetrics,
        Function<X509Certificate, CallerRole> roles,
        boolean nativeTls,
        AccessConfig access) {
    public static final ServerHostSettings DEFAULT =
            new ServerHostSettings(List.of(), KeepAlive.DEFAULT, Integer.MAX_VALUE);

    public ServerHostSettings(List<ClientListener> listeners, KeepAlive keepAlive, int learnersMax) {
        this(
                listeners,
                keepAlive,
                learnersMax,
                () -> CompletableFuture.completedFuture(""),
                certificate -> CallerRole.UNRESTRICTED,
                false,
                AccessConfig.DEFAULT);
    }

    public ServerHostSettings withListeners(List<ClientListener> others) {
        return new ServerHostSettings(others, keepAlive, learnersMax, hostMetrics, roles, nativeTls, access);
    }

    public ServerHostSettings withHostMetrics(Supplier<CompletableFuture<String>> metrics) {
        return new ServerHostSettings(listeners, keepAlive, learnersMax, metrics, roles, nativeTls, access);
    }

    public ServerHostSettings withRoles(Function<X509Certificate, CallerRole> roleOf) {
        return new ServerHostSettings(listeners, keepAlive, learnersMax, hostMetrics, roleOf, nativeTls, access);
    }

    public ServerHostSettings withNativeTls(boolean preferred) {
        return new ServerHostSettings(listeners, keepAlive, learnersMax, hostMetrics, roles, preferred, access);
    }

    public ServerHostSettings withAccess(AccessConfig other) {
        return new ServerHostSettings(listeners, keepAlive, learnersMax, hostMetrics, roles, nativeTls, other);
    }

    /** Returns the settings of the gRPC server's network layer: addresses, TLS, limits and CORS origins. */
    public PortConfig port(EtcdServerConfig config, ClientLimits limits) {
        List<ClientListener> configured = ClientListener.of(config.listen(), tls(config.security()));
        return new PortConfig(
                Stream.concat(listeners.stream(), configured.stream()).toList(),
                keepAlive,
                config.electionTimeout(),
                new RequestLimits(config.requestBytesMax()).messageBytesMax(),
                config.concurrentStreamsMax(),
                limits,
                config.pageOrigins(),
                hostMetrics);
    }

    private @Nullable ConnectionSecurity tls(EtcdServerConfig.@Nullable Security security) {
        if (security == null) {
            return null;
        }
        ConnectionSecurity tls = new ConnectionSecurity(security.identity(), security.check()).withRoles(roles);
        return nativeTls ? tls.preferringNative(security.identity()) : tls;
    }
}
