package io.quorlite.node.internal.observe.tracing;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A blocking client that sends spans to a collector with OTLP over HTTP. */
final class Collector {
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int RESPONSE_BYTES_MAX = 1 << 16;

    private final URI address;
    private final JsonObject resource = new JsonObject();
    private final Duration timeout;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /**
     * Creates a client.
     *
     * @param origin the OpenTelemetry resource attributes of the node
     * @param timeout the timeout for a whole request, from connecting to the end of the response
     */
    Collector(URI endpoint, Map<String, String> origin, Duration timeout) {
        this.timeout = timeout;
        this.address = URI.create(endpoint.toString().replaceFirst("/+$", "") + "/v1/traces");
        JsonArray attributes = new JsonArray();
        origin.forEach((key, value) -> attributes.add(Span.attribute(key, "stringValue", value)));
        resource.add("attributes", attributes);
    }

    /**
     * Sends the spans once, without retries.
     *
     * @return the number of spans that the collector rejected
     */
    int send(List<Span> spans) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json(spans)))
                .build();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        // The HTTP client's own timeout is not used, because it covers only the wait for the response headers and not
        // the body.
        CompletableFuture<HttpResponse<Void>> response = client.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(
                        bytes -> text.write(bytes, 0, Math.min(bytes.length, RESPONSE_BYTES_MAX - text.size())))));
        try {
            int status = response.get(timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode();
            if (status / 100 != 2) {
                throw new IOException("the trace collector responded with HTTP status " + status);
            }
            return Math.min(spans.size(), rejected(text.toString(StandardCharsets.UTF_8)));
        } catch (TimeoutException e) {
            throw new IOException("the trace collector did not respond within " + timeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } finally {
            response.cancel(true);
        }
    }

    private String json(List<Span> spans) {
        JsonArray all = new JsonArray();
        spans.forEach(span -> all.add(span.json()));
        JsonObject scope = new JsonObject();
        scope.addProperty("name", "io.quorlite.agent");
        JsonObject scoped = new JsonObject();
        scoped.add("scope", scope);
        scoped.add("spans", all);
        JsonObject resourceSpans = new JsonObject();
        resourceSpans.add("resource", resource);
        resourceSpans.add("scopeSpans", listOf(scoped));
        JsonObject message = new JsonObject();
        message.add("resourceSpans", listOf(resourceSpans));
        return message.toString();
    }

    private static JsonArray listOf(JsonObject one) {
        JsonArray list = new JsonArray();
        list.add(one);
        return list;
    }

    private static int rejected(String response) {
        try {
            return JsonParser.parseString(response)
                    .getAsJsonObject()
                    .getAsJsonObject("partialSuccess")
                    .get("rejectedSpans")
                    .getAsInt();
        } catch (JsonParseException | IllegalStateException | NullPointerException | NumberFormatException e) {
            return 0; // most responses have no partialSuccess field
        }
    }
}
