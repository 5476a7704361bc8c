package io.quorlite.node.internal.observe.tracing;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A mock OTLP/HTTP collector on a loopback port. */
final class MockCollector implements AutoCloseable {
    private final HttpServer server;
    /** The spans received. */
    final BlockingQueue<JsonObject> spans = new LinkedBlockingQueue<>();

    volatile int status = 200;
    volatile String answer = "{}";
    /** Whether responses stall before the end of their body. */
    volatile boolean stalls;

    volatile String resource = "";

    MockCollector() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/traces", this::take);
        server.start();
    }

    private void take(HttpExchange exchange) throws IOException {
        JsonObject whole = JsonParser.parseString(
                        new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))
                .getAsJsonObject()
                .getAsJsonArray("resourceSpans")
                .get(0)
                .getAsJsonObject();
        resource = whole.get("resource").toString();
        byte[] body = answer.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length + (stalls ? 1 : 0));
        exchange.getResponseBody().write(body);
        exchange.getResponseBody().flush();
        if (stalls) {
            return;
        }
        exchange.close();
        for (JsonElement span :
                whole.getAsJsonArray("scopeSpans").get(0).getAsJsonObject().getAsJsonArray("spans")) {
            spans.add(span.getAsJsonObject());
        }
    }

    URI address() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
