package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The server's HTTP GET endpoints, such as {@code /health} and {@code /metrics}, by path. Thread-safe. */
public record HttpPaths(Map<String, ServiceFamily.Probe> probes) {
    public static HttpPaths of(List<ServiceFamily> families) {
        Map<String, ServiceFamily.Probe> all = new HashMap<>();
        for (ServiceFamily family : families) {
            family.probes().forEach((path, probe) -> {
                if (all.put(path, probe) != null) {
                    throw new IllegalArgumentException("two service families register the HTTP path " + path);
                }
            });
        }
        return new HttpPaths(Map.copyOf(all));
    }

    /**
     * Returns a copy that appends the text from {@code more} to the body of each successful response for {@code path}.
     */
    public HttpPaths appending(String path, Supplier<CompletableFuture<String>> more) {
        Map<String, ServiceFamily.Probe> all = new HashMap<>(probes);
        all.computeIfPresent(
                path,
                (key, probe) -> query -> probe.handle(query)
                        .thenCompose(reply -> reply.status() != 200
                                ? CompletableFuture.completedFuture(reply)
                                : more.get()
                                        .thenApply(text -> new HttpReply(
                                                200, reply.contentType(), reply.body() + text, reply.noSniff(), ""))));
        return new HttpPaths(Map.copyOf(all));
    }

    /**
     * Runs the handler of an HTTP GET endpoint. Responds with 404 for an unknown path, and with 405 for a method other
     * than GET.
     *
     * @param uri a path with an optional query
     */
    public CompletableFuture<HttpReply> handle(String method, String uri) {
        QueryStringDecoder decoded = new QueryStringDecoder(uri);
        ServiceFamily.Probe probe = probes.get(decoded.path());
        if (probe == null) {
            return CompletableFuture.completedFuture(HttpReply.notFound());
        }
        return method.equals("GET")
                ? probe.handle(decoded.parameters())
                : CompletableFuture.completedFuture(HttpReply.notAllowed());
    }
}
