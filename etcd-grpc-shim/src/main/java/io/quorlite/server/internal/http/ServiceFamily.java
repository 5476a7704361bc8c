package io.quorlite.server.internal.http;

import io.grpc.BindableService;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A group of related gRPC services for one kind of client, such as etcd's, which the client port serves. Thread-safe.
 */
public interface ServiceFamily {
    List<BindableService> services();

    /**
     * Returns the handlers of HTTP GET endpoints, such as health checks and metrics, by path. A path must be unique
     * among all service families of a server.
     */
    Map<String, Probe> probes();

    /**
     * Returns the gRPC methods that can also be called with an HTTP POST, by path. A path must be unique among all
     * service families of a server.
     */
    default Map<String, HttpPostMethod> posts() {
        return Map.of();
    }

    /**
     * Returns the services that speak HTTP themselves, by the first segment of their paths, such as {@code /sql}.
     *
     * @param tokenRequired whether anyone can connect to the listener, so that each request must have a token of the
     *     service
     */
    default Map<String, HttpService> httpServices(boolean tokenRequired) {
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
     * Maps an exception to the gRPC status that the clients of these services expect. The server also uses it for
     * errors that it raises itself, such as overload or no leader.
     */
    Status status(Throwable failure);

    /**
     * Disconnects clients that have stopped reading, if memory that these services manage themselves, such as that of
     * queued watch events, is low. The server calls this once a second.
     */
    void checkStalledClients();

    /** Closes long-lived streams because the server is stopping. */
    void stop();

    /** The handler of an HTTP GET endpoint, such as {@code /health} or {@code /metrics}. */
    @FunctionalInterface
    interface Probe {
        /**
         * Handles an HTTP GET request.
         *
         * @param query the request's query parameters, each with all its values
         */
        CompletableFuture<HttpReply> handle(Map<String, List<String>> query);
    }
}
