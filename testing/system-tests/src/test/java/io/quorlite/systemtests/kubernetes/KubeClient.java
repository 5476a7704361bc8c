package io.quorlite.systemtests.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * An HTTP client of one API server, with admin permissions. It returns error responses unchanged and never retries.
 * Thread-safe.
 */
final class KubeClient {
    private static final Duration LIMIT = Duration.ofSeconds(75); // the API server times out a call after a minute
    private static final String JSON = "application/json";

    private final HttpClient client;
    private final String url;
    private final String token;

    /**
     * An HTTP response.
     *
     * @param body the JSON body, or an empty object if the response is not JSON
     */
    record Response(int status, JsonObject body) {
        /**
         * Returns the body.
         *
         * @throws AssertionError if the status is not {@code expected}
         */
        JsonObject expect(int expected) {
            if (status != expected) {
                throw new AssertionError("expected " + expected + ", not " + status + ": " + body);
            }
            return body;
        }

        /** Returns the API server's failure reason, such as {@code Conflict}, or an empty string. */
        String reason() {
            return body.has("reason") ? body.get("reason").getAsString() : "";
        }
    }

    /**
     * Creates a client.
     *
     * @param authority a file with the CA certificates to trust
     */
    KubeClient(String url, String token, Path authority) throws IOException {
        this.url = url;
        this.token = token;
        this.client = HttpClient.newBuilder()
                .sslContext(trusting(authority))
                .connectTimeout(Duration.ofSeconds(5))
                .build();
    }

    private static SSLContext trusting(Path authority) throws IOException {
        try (InputStream file = Files.newInputStream(authority)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
                trusted.setCertificateEntry("authority " + trusted.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("no certificates to trust in " + authority, e);
        }
    }

    Response get(String path) throws IOException {
        return send(request(path).GET());
    }

    Response post(String path, JsonObject body) throws IOException {
        return send(request(path).header("Content-Type", JSON).POST(BodyPublishers.ofString(body.toString())));
    }

    Response put(String path, JsonObject body) throws IOException {
        return send(request(path).header("Content-Type", JSON).PUT(BodyPublishers.ofString(body.toString())));
    }

    /**
     * Sends a patch.
     *
     * @param kind the patch's media subtype, such as {@code merge-patch+json} or {@code apply-patch+yaml}
     */
    Response patch(String path, String kind, JsonObject body) throws IOException {
        return send(request(path)
                .header("Content-Type", "application/" + kind)
                .method("PATCH", BodyPublishers.ofString(body.toString())));
    }

    Response delete(String path) throws IOException {
        return send(request(path).DELETE());
    }

    /**
     * Passes each line of a streamed response to {@code each}, and returns the status when the stream ends. Passes no
     * lines unless the status is 200.
     */
    int follow(String path, Consumer<JsonObject> each) throws IOException {
        HttpResponse<Stream<String>> answer = send(request(path).GET(), BodyHandlers.ofLines());
        try (Stream<String> lines = answer.body()) {
            if (answer.statusCode() == 200) {
                lines.forEach(line -> each.accept(parse(line)));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return answer.statusCode();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", "Bearer " + token)
                .timeout(LIMIT);
    }

    private Response send(HttpRequest.Builder request) throws IOException {
        HttpResponse<String> answer = send(request, BodyHandlers.ofString());
        return new Response(answer.statusCode(), parse(answer.body()));
    }

    private <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) throws IOException {
        try {
            return client.send(request.build(), body);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static JsonObject parse(String text) {
        return text.startsWith("{") ? JsonParser.parseString(text).getAsJsonObject() : new JsonObject();
    }
}
