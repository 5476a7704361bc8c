package io.quorlite.agent.observe.page;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.admin.server.StatusPage;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.ErrorReply;
import io.quorlite.node.internal.support.http.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Serves the status page on a loopback port. Any local user can connect to that port, and so can other web sites
 * through a local browser. The server therefore accepts only GET requests with a loopback Host header. Requests for
 * cluster data must also carry the random access key from the page's URL, which is valid until the server closes.
 * Thread-safe.
 */
public final class PageServer implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int THREADS = 8;
    /** The timeout for receiving a complete request. The JDK's server has none by default. */
    private static final String REQUEST_SECONDS = "10";

    /**
     * The accepted Host headers, which prevent DNS rebinding. Any port is allowed, because the request may come through
     * a tunnel.
     */
    private static final Pattern LOOPBACK_HOST = Pattern.compile("(?i)(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d{1,5})?");

    private static final int KEY_BYTES = 16;
    private static final Pattern ACTIVITY =
            Pattern.compile(Pattern.quote(StatusPage.ACTIVITY) + "(\\?after=\\d{1,18})?");
    private static final Set<String> START = Set.of("/", "/ui/");

    private final UnaryOperator<String> node;
    private final String key = generateKey();
    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("page"));

    private PageServer(HttpServer server, UnaryOperator<String> node) {
        this.server = server;
        this.node = node;
    }

    /**
     * Starts the server.
     *
     * @param port the port, or 0 for any free port
     * @param node returns the JSON response for an admin API path, or throws
     */
    public static PageServer start(int port, UnaryOperator<String> node) {
        System.setProperty("sun.net.httpserver.maxReqTime", REQUEST_SECONDS);
        try {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getByName(HOST), port), 0);
            PageServer page = new PageServer(server, node);
            server.createContext("/", page::handle);
            server.setExecutor(page.threads);
            server.start();
            return page;
        } catch (IOException | IllegalArgumentException e) { // IllegalArgumentException: port out of range
            throw new AgentException(
                    ErrorKind.USAGE,
                    "PORT",
                    "Cannot serve the status page on " + HOST + ":" + port + ": " + e.getMessage() + ".",
                    "Choose another --port, or omit it to use any free port.");
        }
    }

    private static String generateKey() {
        byte[] secret = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(secret);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    /**
     * Returns the status page's URL, to open in a browser. The access key is in the URL's fragment, which browsers do
     * not send; the page's script reads it from there.
     */
    public String address() {
        return "http://" + HOST + ":" + server.getAddress().getPort() + StatusPage.PATH + "#" + key;
    }

    private record Response(int status, String contentType, String text) {
        static Response json(String text) {
            return new Response(200, "application/json", text);
        }

        static Response error(int status, AgentException error) {
            return new Response(status, "application/json", Json.write(ErrorReply.of(error)));
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response;
            try {
                response = respond(exchange);
            } catch (RuntimeException e) {
                AgentException error = ErrorTranslator.toAgentException(e);
                response = Response.error(ErrorReply.of(error).status(), error);
            }
            byte[] body = bytes(response.text());
            Map.of(
                            "Content-Type", response.contentType(),
                            "Content-Security-Policy", StatusPage.SECURITY_POLICY,
                            "Cross-Origin-Resource-Policy", "same-origin",
                            "X-Content-Type-Options", "nosniff",
                            "Referrer-Policy", "no-referrer",
                            "Cache-Control", "no-store")
                    .forEach(exchange.getResponseHeaders()::set);
            if (START.contains(exchange.getRequestURI().getPath())) {
                exchange.getResponseHeaders().set("Location", StatusPage.PATH);
            }
            exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Response respond(HttpExchange exchange) throws IOException {
        String host = exchange.getRequestHeaders().getFirst("Host");
        if (host == null || !LOOPBACK_HOST.matcher(host).matches()) {
            return forbidden("the Host header must be 127.0.0.1, localhost or [::1]");
        }
        if (!exchange.getRequestMethod().equals("GET")) {
            return Response.error(
                    405,
                    new AgentException(
                            ErrorKind.USAGE,
                            "METHOD",
                            "the status page is read-only and accepts only GET requests",
                            ""));
        }
        String path = exchange.getRequestURI().getPath();
        if (START.contains(path)) {
            return new Response(302, "text/plain", "");
        }
        Optional<StatusPage.Part> part = StatusPage.part(path);
        if (part.isPresent()) {
            return new Response(200, part.get().contentType(), part.get().text());
        }
        String target = exchange.getRequestURI().toString();
        if (!target.equals(StatusPage.STATUS)
                && !target.equals(StatusPage.TOP)
                && !ACTIVITY.matcher(target).matches()) {
            return Response.error(404, new AgentException(ErrorKind.USAGE, "NOT_FOUND", "there is no " + path, ""));
        }
        if (!hasKey(exchange)) {
            return forbidden("the access key is missing or wrong; open the full URL that the running 'ui' command"
                    + " printed, including the part after #");
        }
        return Response.json(node.apply(target));
    }

    private boolean hasKey(HttpExchange exchange) {
        String given = exchange.getRequestHeaders().getFirst("Authorization");
        return given != null && MessageDigest.isEqual(bytes(given), bytes("Bearer " + key)); // constant-time comparison
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Response forbidden(String why) {
        return Response.error(403, new AgentException(ErrorKind.IDENTITY, "FORBIDDEN", "Refused: " + why + ".", ""));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
