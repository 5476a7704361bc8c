package io.quorlite.etcd.internal;

import io.quorlite.server.internal.grpc.ClientListener;
import io.quorlite.server.internal.grpc.KeepAlive;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The etcd API server settings that are available only to Quorlite's own node agent.
 *
 * @param listeners the addresses to serve besides those in the server's configuration
 * @param learnersMax the number of learners at which the membership API rejects another learner
 * @param hostMetrics supplies extra text to append to {@code /metrics} on listeners that serve only health checks and
 *     metrics
 * @param monitoringOnly whether a client certificate may read only health checks and metrics
 * @param nativeTls whether the configuration's addresses use BoringSSL, which requires that the cluster's CA issues all
 *     certificates
 */
public record ServerHostSettings(
        List<ClientListener> listeners,
        KeepAlive keepAlive,
        int learnersMax,
        Supplier<CompletableFuture<String>> hostMetrics,
        Predicate<X509Certificate> monitoringOnly,
        boolean nativeTls) {
    public static final ServerHostSettings DEFAULT =
            new ServerHostSettings(List.of(), KeepAlive.DEFAULT, Integer.MAX_VALUE);

    public ServerHostSettings(List<ClientListener> listeners, KeepAlive keepAlive, int learnersMax) {
        this(
                listeners,
                keepAlive,
                learnersMax,
                () -> CompletableFuture.completedFuture(""),
                certificate -> false,
                false);
    }

    public ServerHostSettings withListeners(List<ClientListener> others) {
        return new ServerHostSettings(others, keepAlive, learnersMax, hostMetrics, monitoringOnly, nativeTls);
    }

    public ServerHostSettings withHostMetrics(Supplier<CompletableFuture<String>> metrics) {
        return new ServerHostSettings(listeners, keepAlive, learnersMax, metrics, monitoringOnly, nativeTls);
    }

    public ServerHostSettings withMonitoringOnly(Predicate<X509Certificate> restricted) {
        return new ServerHostSettings(listeners, keepAlive, learnersMax, hostMetrics, restricted, nativeTls);
    }

    public ServerHostSettings withNativeTls(boolean preferred) {
        return new ServerHostSettings(listeners, keepAlive, learnersMax, hostMetrics, monitoringOnly, preferred);
    }
}
