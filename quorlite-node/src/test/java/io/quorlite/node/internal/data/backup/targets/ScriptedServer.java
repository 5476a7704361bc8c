package io.quorlite.node.internal.data.backup.targets;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server on loopback that gives prepared responses in order, for behaviour that SeaweedFS does not have. */
final class ScriptedServer implements AutoCloseable {
    static final String EMPTY_LISTING = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
    private final List<Received> received = new CopyOnWriteArrayList<>();

    /** A request, whose {@code line} is the method and the URL. */
    record Received(String line, Headers headers, String body) {}

    ScriptedServer() throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                received.add(new Received(
                        exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                        exchange.getRequestHeaders(),
                        body));
                Objects.requireNonNullElse(script.poll(), response(400, "the script has ended"))
                        .handle(exchange);
            }
        });
        server.start();
    }

    static HttpHandler response(int status, String body, String... headers) {
        return exchange -> {
            for (int i = 0; i < headers.length; i += 2) {
                exchange.getResponseHeaders().add(headers[i], headers[i + 1]);
            }
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            if (bytes.length > 0) {
                exchange.getResponseBody().write(bytes);
            }
        };
    }

    static HttpHandler error(int status, String code, String message, String... headers) {
        return response(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>", headers);
    }

    void respond(HttpHandler... handlers) {
        script.addAll(List.of(handlers));
    }

    List<Received> received() {
        return received;
    }

    String lastHeader(String name) {
        return String.valueOf(received.get(received.size() - 1).headers().getFirst(name));
    }

    int port() {
        return server.getAddress().getPort();
    }

    String endpoint() {
        return "http://127.0.0.1:" + port();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
