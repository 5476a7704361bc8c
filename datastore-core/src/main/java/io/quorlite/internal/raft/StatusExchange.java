package io.quorlite.internal.raft;

import io.quorlite.internal.raft.transport.PeerKinds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerUnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Lets members fetch each other's status over their Raft connections. The application supplies a status for each topic,
 * and replication does not interpret it. Thread-safe.
 */
final class StatusExchange {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final byte[] NONE = new byte[0];

    private final Map<String, Supplier<CompletableFuture<byte[]>>> sources = new ConcurrentHashMap<>();

    void publish(String topic, Supplier<CompletableFuture<byte[]>> status) {
        sources.put(topic, status);
    }

    /** Makes the transport respond to other members' queries. */
    void serve(PeerTransport transport) {
        transport.handle(PeerKinds.STATUS, (from, request, reply) -> {
            Supplier<CompletableFuture<byte[]>> source = sources.getOrDefault(
                    new String(request, StandardCharsets.UTF_8), () -> CompletableFuture.completedFuture(NONE));
            var unused = source.get().whenComplete((status, failure) -> {
                if (failure == null) {
                    reply.send(status);
                } else {
                    reply.fail("cannot collect the status: " + failure);
                }
            });
        });
    }

    /** Fetches a member's status, which is empty if the member publishes none. */
    static CompletableFuture<byte[]> fetch(PeerTransport transport, long memberId, String topic) {
        return transport
                .call(memberId, PeerKinds.STATUS, topic.getBytes(StandardCharsets.UTF_8), TIMEOUT)
                .exceptionallyCompose(failure -> failure instanceof PeerUnavailableException unavailable
                                && unavailable.reason() == PeerUnavailableException.Reason.UNHANDLED
                        ? CompletableFuture.completedFuture(NONE)
                        : CompletableFuture.failedFuture(failure));
    }
}
