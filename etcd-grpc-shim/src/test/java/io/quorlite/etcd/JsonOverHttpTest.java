package io.quorlite.etcd;

import static io.quorlite.testing.Polling.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.server.ClientLimits;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests etcd's methods as JSON over HTTP/1.1, as clients without gRPC call them. */
@Timeout(60)
@RealTime
@SafetyVerdict
class JsonOverHttpTest {
    private static final String UI = "https://ui.example.org";
    private static final String PUT = "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}";

    @TempDir
    static Path directory;

    private static MemberStore store;
    private static RunningServer server;
    private static final HttpClient client = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        store.checkLinearizable().get(30, TimeUnit.SECONDS);
        server = RunningServer.start(
                store,
                EtcdServerConfig.builder()
                        .listen("127.0.0.1", 0)
                        .pageOrigins(Set.of(UI))
                        .build());
    }

    @AfterAll
    static void stop() {
        server.stop();
        store.close();
    }

    private static HttpResponse<String> post(String path, String json, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .POST(HttpRequest.BodyPublishers.ofString(json));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static Socket send(String... requests) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(String.join("", requests).getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String request(String version, String path, String json) {
        return "POST " + path + " HTTP/" + version + "\r\nHost: localhost\r\nContent-Length: " + json.length()
                + "\r\n\r\n" + json;
    }

    @Test
    void writesAndReads() throws Exception {
        assertThat(post("/v3/kv/put", PUT).statusCode()).isEqualTo(200);
        assertThat(post("/v3beta/kv/range", "{\"key\":\"Zm9v\",\"keysOnly\":true}")
                        .body())
                .startsWith("{\"header\":{\"cluster_id\":\"")
                .contains("\"kvs\":[{\"key\":\"Zm9v\",\"create_revision\":\"")
                .endsWith("}],\"count\":\"1\"}");
    }

    @Test
    void watchStreamsEventsAsLinesAndEndsWhenClientDisconnects() throws Exception {
        long before = store.counts().watches().streams();
        String watch = "{\"create_request\":{\"key\":\"d2F0Y2hlZA==\"}}";
        try (Socket socket = send(request("1.0", "/v3/watch", watch))) {
            BufferedReader answer =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            String line;
            do {
                line = answer.readLine(); // skip the headers
            } while (!line.isEmpty());
            assertThat(answer.readLine())
                    .startsWith("{\"result\":{\"header\":{")
                    .endsWith("},\"created\":true}}");
            var unused = post("/v3/kv/put", "{\"key\":\"d2F0Y2hlZA==\",\"value\":\"MQ==\"}");
            assertThat(answer.readLine()).contains("\"events\":[{\"kv\":{\"key\":\"d2F0Y2hlZA==\",");
            assertThat(store.counts().watches().streams()).isEqualTo(before + 1);
        }
        await("the stream ends", () -> store.counts().watches().streams() == before);
    }

    @Test
    void acceptsLineBreaksInBase64() throws Exception {
        String put = "{\"key\":\"bGlu\\nZQ==\\n\",\"value\":\"Ym\\r\\nFy\"}";

        assertThat(post("/v3/kv/txn", "{\"success\":[{\"requestPut\":" + put + "}]}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(post("/v3/kv/range", "{\"key\":\"bGluZQ==\\n\"}").body()).contains("\"value\":\"YmFy\"");
        assertThat(post("/v3/kv/range", "{\"key\":\"!\\n\"}").body()).contains("must be encoded in base64");
    }

    @Test
    void acceptsLargeHeadersUpToTheLimit() throws Exception {
        assertThat(post("/v3/kv/put", PUT, "X-Large", "a".repeat(30_000)).statusCode())
                .isEqualTo(200);
        assertThat(post("/v3/kv/put", PUT, "X-Large", "a".repeat(33_000)).statusCode())
                .isEqualTo(400);
    }

    @Test
    void callEndsAtClientDeadline() throws Exception {
        HttpResponse<String> watched =
                post("/v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}", "Grpc-Timeout", "50m");

        assertThat(watched.body())
                .endsWith("{\"error\":{\"grpc_code\":4,\"http_code\":504,\"message\":\"context deadline exceeded\","
                        + "\"http_status\":\"Gateway Timeout\",\"code\":4}}\n");
    }

    /** Pipelined requests get their responses in request order. */
    @Test
    void servesPipelinedRequestsInOrder() throws Exception {
        try (Socket socket = send(
                request("1.1", "/v3/kv/put", PUT),
                request("1.1", "/v3/lease/keepalive", "{\"ID\":5}"),
                "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n",
                request("1.0", "/v3/nothing", ""))) {
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .containsSubsequence(
                            "HTTP/1.1 200 OK", "raft_term", "{\"result\":", "etcdserver", "404", "\"Not Found\"");
        }
    }

    /** Authenticates in the way that Patroni and APISIX do. */
    @Test
    void authenticatesAndAcceptsTokenInAuthorizationHeader() throws Exception {
        String root = "{\"name\":\"root\",\"user\":\"root\",\"role\":\"root\",\"password\":\"secret\"}";
        for (String path : new String[] {"role/add", "user/add", "user/grant", "enable"}) {
            assertThat(post("/v3/auth/" + path, root).statusCode()).as(path).isEqualTo(200);
        }
        String token = JsonParser.parseString(
                        post("/v3/auth/authenticate", root).body())
                .getAsJsonObject()
                .get("token")
                .getAsString();
        try {
            assertThat(post("/v3/kv/put", PUT).statusCode()).isEqualTo(400);
            assertThat(post("/v3/auth/status", "").body()).contains("\"enabled\":true");
            assertThat(post("/v3/kv/put", PUT, "Authorization", "wrong").statusCode())
                    .isEqualTo(401);
            assertThat(post("/v3/kv/put", PUT, "Authorization", token).statusCode())
                    .isEqualTo(200);
            assertThat(post("/v3/lease/keepalive", "{\"ID\":5}{\"ID\":6}", "Authorization", token)
                            .body()
                            .lines())
                    .hasSize(2);
        } finally {
            assertThat(post("/v3/auth/disable", "", "Authorization", token).statusCode())
                    .isEqualTo(200);
        }
    }

    /** A browser can reach a store on loopback, and any website can make it send requests there. */
    @Test
    void rejectsCrossSiteWrites() throws Exception {
        String key = "{\"key\":\"cGFnZQ==\",\"value\":\"MQ==\"}";
        // a simple request, which a browser sends without a CORS preflight
        HttpResponse<String> refused =
                post("/v3/kv/put", key, "Origin", "http://evil.example", "Content-Type", "text/plain");
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body())
                .contains("cross-site request from a browser (http://evil.example) rejected", "'cors'");
        // a page that has reached this host through DNS rebinding
        assertThat(post("/v3/kv/put", key, "Sec-Fetch-Site", "same-origin").statusCode())
                .isEqualTo(403);
        assertThat(post("/v3/kv/range", "{\"key\":\"cGFnZQ==\"}").body()).doesNotContain("kvs");

        HttpResponse<String> allowed = post("/v3/kv/put", key, "Origin", UI);
        assertThat(allowed.statusCode()).isEqualTo(200);
        assertThat(allowed.headers().firstValue("Access-Control-Allow-Origin")).contains(UI);
    }

    /** After DNS rebinding, a page's GET request has neither an Origin nor a Sec-Fetch-Site header. */
    @ParameterizedTest
    @CsvSource({
        "page.example:2379, 421",
        "localhost.page.example, 421",
        "127.0.0.1.page.example, 421",
        "page, 421",
        "LocalHost:2379, 200",
        "app.localhost, 200",
        "127.0.0.1:1, 200",
        "[::1]:2379, 200",
        "[::1], 200"
    })
    void loopbackPortRejectsForeignHostNames(String host, int status) throws Exception {
        try (Socket socket = new Socket("127.0.0.1", server.port())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("GET /version HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                            .getBytes(US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void corsPreflightAllowsOnlyConfiguredOrigins() throws Exception {
        for (String origin : new String[] {UI, "http://evil.example"}) {
            HttpRequest asked = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/v3/kv/put"))
                    .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                    .header("Origin", origin)
                    .timeout(Duration.ofSeconds(30))
                    .build();

            assertThat(client.send(asked, HttpResponse.BodyHandlers.ofString()).statusCode())
                    .isEqualTo(origin.equals(UI) ? 200 : 403);
        }
    }

    @Test
    void rejectsOversizedRequests() throws Exception {
        String value = "A".repeat(4 << 20);
        HttpResponse<String> unread = post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");
        assertThat(unread.statusCode()).isEqualTo(413);
        assertThat(unread.body()).isEqualTo("the request is larger than 4194304 bytes\n");

        HttpResponse<String> refused =
                post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value.substring(0, 3_000_000) + "\"}");
        assertThat(refused.statusCode()).isEqualTo(429);
        assertThat(refused.body()).contains("grpc: received message larger than max (2250008 vs. 2097152)");
        await("nothing is kept of them", () -> server.unreadBytes() == 0);
    }

    /**
     * The server must not reset the connection while the client is still sending, because that would discard the
     * response.
     */
    @Test
    void clientThatKeepsSendingOversizedBodyReceives413() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(60_000);
            OutputStream out = socket.getOutputStream();
            out.write("POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9000000\r\n\r\n"
                    .getBytes(US_ASCII));
            byte[] part = new byte[1_000_000];
            for (int sent = 0; sent < 9; sent++) {
                out.write(part);
                out.flush();
                TimeUnit.MILLISECONDS.sleep(20); // simulates a slow connection
            }
            byte[] answer = socket.getInputStream().readNBytes(12);
            assertThat(new String(answer, US_ASCII)).isEqualTo("HTTP/1.1 413");
        }
    }

    /** Ten thousand empty JSON arrays need a hundred times more memory than their text. */
    @Test
    void rejectsJsonThatNeedsTooMuchMemoryToParse() throws Exception {
        EtcdServerConfig small = EtcdServerConfig.builder()
                .listen("127.0.0.1", 0)
                .clients(new ClientLimits(100, 20, 1 << 20, 1 << 20))
                .build();
        try (RunningServer other = RunningServer.start(store, small)) {
            HttpRequest many = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + other.port() + "/v3/kv/range"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"x\":[" + "[],".repeat(10_000) + "[]]}"))
                    .build();

            HttpResponse<String> refused = client.send(many, HttpResponse.BodyHandlers.ofString());
            assertThat(refused.statusCode()).isEqualTo(503);
            assertThat(refused.body()).contains("the memory limit for responses is reached");
            await("nothing is kept of it", () -> other.unreadBytes() == 0);
        }
    }
}
