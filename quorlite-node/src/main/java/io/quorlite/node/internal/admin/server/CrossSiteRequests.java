package io.quorlite.node.internal.admin.server;

import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.Set;

/**
 * Detects cross-site request forgery. A browser sends the user's client certificate automatically, so without this
 * check any page that an operator visits could change the cluster.
 */
final class CrossSiteRequests {
    private static final String SITE = "Sec-Fetch-Site";
    /**
     * The {@code Sec-Fetch-Site} header values that a browser sends for requests from this node's own status page, and
     * for URLs that the user entered.
     */
    private static final Set<String> TRUSTED_SITES = Set.of("same-origin", "none");

    private CrossSiteRequests() {}

    /**
     * Returns whether a browser sent this modifying request on behalf of another site, judging by its
     * {@code Sec-Fetch-Site} or {@code Origin} header. Cross-site reads are allowed, because the browser hides their
     * responses from that site. Clients other than browsers send neither header.
     */
    static boolean isCrossSiteWrite(String method, HttpHeaders headers) {
        if (method.equals("GET") || method.equals("HEAD")) {
            return false;
        }
        String site = headers.get(SITE);
        if (site != null) {
            return !TRUSTED_SITES.contains(site.toLowerCase(Locale.ROOT));
        }
        String origin = headers.get(HttpHeaderNames.ORIGIN); // fallback for browsers before 2023
        return origin != null && !origin.equalsIgnoreCase("https://" + headers.get(HttpHeaderNames.HOST));
    }
}
