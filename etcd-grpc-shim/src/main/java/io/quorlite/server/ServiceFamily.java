package io.quorlite.server;

import io.grpc.BindableService;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A group of related gRPC services for one kind of client, such as etcd's, which a {@link GrpcServer} serves.
 * Thread-safe.
 */
public interface ServiceFamily {
    List<BindableService> services();

    /** Returns the HTTP GET handlers by path. Paths must be unique among a server's families. */
    Map<String, Probe> probes();

    /**
     * Returns the methods that can also be called with an HTTP POST, by path. Paths must be unique among a server's
     * families.
     */
    default Map<String, HttpPostMethod> posts() {
        return Map.of();
    }

    /**
     * Returns whether calls of {@code method}, a full method name, may wait indefinitely. Such calls count towards the
     * limit of open streams.
     */
    default boolean waits(String method) {
        return false;
    }

    /**
     * Maps a failure to the status that this family's clients expect. The failure may be the server's own rejection of
     * a call.
     */
    Status status(Throwable failure);

    /** Disconnects stalled clients if memory that the family manages is low. Called once a second. */
    void checkStalledClients();

    /** Closes long-lived streams because the server is stopping. */
    void stop();

    /** The handler of an HTTP GET path. */
    @FunctionalInterface
    interface Probe {
        /**
         * Handles a request.
         *
         * @param query all values of each query parameter
         */
        CompletableFuture<HttpReply> answer(Map<String, List<String>> query);
    }
}
