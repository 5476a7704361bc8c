package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The CORS policy: which origins may call the JSON API from a browser. Without it, any web page could make a browser
 * send requests to a store on loopback, or with the user's client certificate.
 *
 * <p>Browsers identify such requests with the {@code Origin} and {@code Sec-Fetch-Site} headers, which other clients do
 * not send, so only those headers are checked, not Host or Content-Type. Same-origin requests are not exempt: this port
 * serves no web pages, so such a request indicates DNS rebinding.
 *
 * @param allowed origins such as {@code https://ui.example.org}, or {@code *} for all
 */
public record CorsPolicy(Set<String> allowed) {
    private static final String ALL = "*";
    private static final String SITE = "Sec-Fetch-Site";
    private static final String USER_INITIATED = "none";

    public CorsPolicy {
        allowed =
                allowed.stream().map(origin -> origin.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    /**
     * Checks an HTTP request against the CORS policy. Returns null if the request is allowed. Otherwise returns the
     * offending value for the error message: the {@code Origin} header, or {@code Sec-Fetch-Site} if there is no
     * origin.
     */
    @Nullable String rejectedOrigin(HttpHeaders request) {
        String origin = request.get(HttpHeaderNames.ORIGIN);
        if (origin != null) {
            return isAllowed(origin) ? null : origin;
        }
        String site = request.get(SITE);
        return site == null || site.equals(USER_INITIATED) || allowed.contains(ALL) ? null : site;
    }

    /** Adds the CORS headers to {@code reply} if the request's origin is allowed. */
    void addHeaders(HttpHeaders request, HttpHeaders reply) {
        String origin = request.get(HttpHeaderNames.ORIGIN);
        if (origin == null || !isAllowed(origin)) {
            return;
        }
        reply.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, allowed.contains(ALL) ? ALL : origin);
        reply.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS");
        reply.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization");
        if (!allowed.contains(ALL)) {
            reply.set(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
        }
    }

    private boolean isAllowed(String origin) {
        return allowed.contains(ALL) || allowed.contains(origin.toLowerCase(Locale.ROOT));
    }
}
