package io.quorlite.server.internal.grpc;

import io.quorlite.server.ClientLimits;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The settings of a {@link GrpcServer}.
 *
 * @param electionTimeout the store's election timeout, from which {@link LeaderGate} derives when to reject calls that
 *     require a leader
 * @param messageBytesMax the size limit of an inbound message
 * @param concurrentStreamsMax the limit of open streams per connection
 * @param pageOrigins the CORS origins that may call methods over HTTP, such as {@code https://ui.example.org}, or
 *     {@code *} for all
 * @param hostMetrics supplies extra text to append to {@code /metrics} on listeners that serve only health checks and
 *     metrics
 */
public record PortConfig(
        List<ClientListener> listeners,
        KeepAlive keepAlive,
        Duration electionTimeout,
        int messageBytesMax,
        int concurrentStreamsMax,
        ClientLimits clients,
        Set<String> pageOrigins,
        Supplier<CompletableFuture<String>> hostMetrics) {}
