package io.quorlite.server.internal.http;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC methods that can be called over HTTP/1.1, by path. They use the same handlers, interceptors and metrics as
 * gRPC calls. Thread-safe.
 */
public final class HttpMethods {
    private final Map<String, ServerMethodDefinition<InputStream, InputStream>> byName = new HashMap<>();
    private final Map<String, Served> byPath = new HashMap<>();
    private final Map<String, HttpService> httpServices = new HashMap<>();
    /**
     * The encoding, such as JSON, of the methods below each first path segment, such as {@code /v3}. It is used to
     * format the error for an unknown path below that segment.
     */
    private final Map<String, HttpEncoding> encodings = new HashMap<>();

    /**
     * A gRPC method that is served over HTTP/1.1, and its encoding, such as JSON.
     *
     * @param definition the method, with messages as encoded bytes
     */
    record Served(ServerMethodDefinition<InputStream, InputStream> definition, HttpEncoding encoding) {}

    /**
     * Builds the table from HTTP paths to gRPC methods.
     *
     * @param services the gRPC services, with messages as encoded bytes
     */
    public HttpMethods(List<ServiceFamily> families, List<ServerServiceDefinition> services) {
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                byName.put(method.getMethodDescriptor().getFullMethodName(), asEncoded(method));
            }
        }
        for (ServiceFamily family : families) {
            family.posts().forEach((path, method) -> add(path, method));
            httpServices.putAll(family.httpServices(false));
        }
    }

    /**
     * Returns a routing table that has no gRPC methods, only the plain HTTP services. Those services accept only
     * callers with a token.
     */
    public static HttpMethods forTokens(List<ServiceFamily> families) {
        HttpMethods methods = new HttpMethods(List.of(), List.of());
        families.forEach(family -> methods.httpServices.putAll(family.httpServices(true)));
        return methods;
    }

    @Nullable HttpService serviceFor(String path) {
        return httpServices.get(firstSegment(path));
    }

    private void add(String path, HttpPostMethod method) {
        ServerMethodDefinition<InputStream, InputStream> served = byName.get(method.name());
        if (served == null) {
            throw new IllegalArgumentException(path + " calls " + method.name() + ", which is not served");
        }
        if (byPath.put(path, new Served(served, method.encoding())) != null) {
            throw new IllegalArgumentException("two service families register the HTTP path " + path);
        }
        // For errors on unknown paths, prefer a unary method's error format to a streaming method's: most methods are
        // unary, so that is what the client most likely expects.
        if (served.getMethodDescriptor().getType().serverSendsOneMessage()) {
            encodings.put(firstSegment(path), method.encoding());
        } else {
            encodings.putIfAbsent(firstSegment(path), method.encoding());
        }
    }

    @SuppressWarnings("unchecked") // MalformedRequests makes every method use InputStream
    private static ServerMethodDefinition<InputStream, InputStream> asEncoded(ServerMethodDefinition<?, ?> method) {
        return (ServerMethodDefinition<InputStream, InputStream>) method;
    }

    /** Returns the method with this full name, even if it has no path. */
    @Nullable ServerMethodDefinition<InputStream, InputStream> named(String name) {
        return byName.get(name);
    }

    @Nullable Served find(String path) {
        return byPath.get(path);
    }

    /**
     * Returns the encoding in which to report that an HTTP path is unknown: that of the methods with the same first
     * path segment, such as {@code /v3}. Returns null if there are no such methods.
     */
    @Nullable HttpEncoding encodingForPrefix(String path) {
        return encodings.get(firstSegment(path));
    }

    private static String firstSegment(String path) {
        int end = path.indexOf('/', 1);
        return end < 0 ? path : path.substring(0, end);
    }
}
