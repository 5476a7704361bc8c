package io.quorlite.node.internal.admin.server;

import io.quorlite.node.internal.observe.activity.ActivityLog;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The read-only status page at {@code /ui}. It consists of static files that poll {@code /v1/status},
 * {@code /v1/activity} and {@code /v1/top}; the files contain no cluster data.
 */
public final class StatusPage {
    public static final String PATH = "/ui";
    public static final String STATUS = "/v1/status";
    public static final String ACTIVITY = "/v1/activity";
    public static final String TOP = "/v1/top";

    /** The Content-Security-Policy, which forbids external resources and framing. */
    public static final String SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /** The content type of each of the status page's files, by URL path. The files are class path resources. */
    private static final Map<String, String> TYPES = Map.of(
            PATH,
            "text/html; charset=utf-8",
            "/ui/page.css",
            "text/css; charset=utf-8",
            "/ui/page.js",
            "text/javascript; charset=utf-8",
            "/ui/charts.js",
            "text/javascript; charset=utf-8",
            "/ui/dom.js",
            "text/javascript; charset=utf-8",
            "/ui/top.js",
            "text/javascript; charset=utf-8",
            "/ui/icon.svg",
            "image/svg+xml");

    private StatusPage() {}

    /** One static file of the web status page. */
    public record Part(String contentType, String text) {}

    public static void add(Routes routes, ActivityLog activity) {
        routes.add("GET", ACTIVITY, request -> activity.since(after(request)));
        for (String path : TYPES.keySet()) {
            routes.add("GET", path, request -> reply(path));
        }
    }

    private static long after(AdminRequest request) {
        List<String> values = request.query().getOrDefault("after", List.of("0"));
        try {
            return Long.parseLong(values.get(0));
        } catch (NumberFormatException e) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "the query parameter 'after' must be an integer step number, not '" + values.get(0) + "'");
        }
    }

    private static AdminReply reply(String path) throws IOException {
        Part part = part(path).orElseThrow();
        return new AdminReply(200, part.contentType(), part.text());
    }

    /** Returns the page's file for a path, or empty if there is none. */
    public static Optional<Part> part(String path) throws IOException {
        String type = TYPES.get(path);
        if (type == null) {
            return Optional.empty();
        }
        String file = path.equals(PATH) ? "ui.html" : path.substring(1);
        try (InputStream in = StatusPage.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IOException("the resource " + file + " is missing from this build");
            }
            return Optional.of(new Part(type, new String(in.readAllBytes(), StandardCharsets.UTF_8)));
        }
    }
}
