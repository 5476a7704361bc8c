package io.quorlite.server;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The CORS policy: which origins may call methods from a browser. Any web page can make a browser send requests to a
 * store on loopback, or with the user's client certificate. Browsers identify the page's origin in headers that other
 * clients do not send, so checking these headers suffices; Host and Content-Type need no check. This port serves no
 * pages, so a request that claims to be same-origin indicates DNS rebinding and gets no exemption.
 *
 * @param allowed origins such as {@code https://ui.example.org}, or {@code *} for all
 */
record CorsPolicy(Set<String> allowed) {
    private static final String ALL = "*";
    private static final String SITE = "Sec-Fetch-Site";
    private static final String USER_INITIATED = "none";

    CorsPolicy {
        allowed =
                allowed.stream().map(origin -> origin.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    /**
     * Returns the origin, or else the {@code Sec-Fetch-Site} value, of a browser request that is not allowed. Returns
     * null if the request is allowed.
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
