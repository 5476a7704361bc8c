package io.quorlite.server.internal.http;

/** A service that speaks HTTP itself, instead of through gRPC methods. Thread-safe. */
public interface HttpService {
    /**
     * Starts to serve a request. Runs on an event loop, so it must not block. The service must finish or abort the
     * exchange.
     */
    void serve(HttpExchange exchange);
}
