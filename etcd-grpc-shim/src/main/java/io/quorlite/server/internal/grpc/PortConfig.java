package io.quorlite.server.internal.grpc;

import io.quorlite.server.ClientLimits;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link GrpcServer}.
 *
 * @param listen TCP addresses, and Unix sockets as {@link java.net.UnixDomainSocketAddress}
 * @param security the mutual TLS settings for the TCP addresses, or null for plaintext
 * @param electionTimeout the store's election timeout, from which {@link LeaderGate} derives when to reject calls that
 *     require a leader
 * @param messageBytesMax the size limit of an inbound message
 * @param concurrentStreamsMax the limit of open streams per connection
 * @param pageOrigins the CORS origins that may call methods over HTTP, such as {@code https://ui.example.org}, or
 *     {@code *} for all
 */
public record PortConfig(
        List<SocketAddress> listen,
        @Nullable ConnectionSecurity security,
        Duration electionTimeout,
        int messageBytesMax,
        int concurrentStreamsMax,
        ClientLimits clients,
        Set<String> pageOrigins) {}
