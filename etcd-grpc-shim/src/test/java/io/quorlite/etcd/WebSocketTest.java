package io.quorlite.etcd;

import static io.quorlite.testing.Polling.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.server.ClientLimits;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests etcd's methods as JSON over a WebSocket, with the JDK's client. */
@Timeout(60)
@RealTime
class WebSocketTest {
    private static final String UI = "https://ui.example.org";
    private static final String WATCH = "{\"create_request\":{\"key\":\"Zm9v\"}}";
    private static final String CLOSED = "closed 1000";
    private static final int MEMORY_BYTES = 8 << 20;

    @TempDir
    static Path directory;

    private static MemberStore store;
    private static RunningServer server;
    private static final HttpClient http = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        store.checkLinearizable().get(30, TimeUnit.SECONDS);
        server = RunningServer.start(
                store,
                EtcdServerConfig.builder()
                        .listen("127.0.0.1", 0)
                        .pageOrigins(Set.of(UI))
                        .clients(new ClientLimits(100, 20, MEMORY_BYTES, MEMORY_BYTES))
                        .build());
    }

    @AfterEach
    void releasesAllMemoryAndWatches() {
        await("no memory is held", () -> server.unreadBytes() == 0);
        await("no watch is left", () -> store.counts().watches().streams() == 0);
    }

    @AfterAll
    static void stop() {
        server.stop();
        store.close();
    }

    /** A client that records messages, pongs and the close frame as text. */
    private static final class Client implements WebSocket.Listener, AutoCloseable {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        private final StringBuilder message = new StringBuilder();
        private final WebSocket socket;

        Client(String path) {
            this(path, builder -> builder);
        }

        Client(String path, UnaryOperator<WebSocket.Builder> options) {
            socket = options.apply(http.newWebSocketBuilder())
                    .buildAsync(URI.create("ws://127.0.0.1:" + server.port() + path), this)
                    .join();
        }

        Client send(String text) {
            socket.sendText(text, true).join();
            return this;
        }

        String next() throws InterruptedException {
            socket.request(1);
            return received.take();
        }

        @Override
        public void onOpen(WebSocket opened) {} // reads only in next()

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            message.append(part);
            if (last) {
                received.add(message.toString());
                message.setLength(0);
            } else {
                from.request(1);
            }
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onPong(WebSocket from, ByteBuffer payload) {
            received.add("pong " + US_ASCII.decode(payload));
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
            received.add("closed " + status);
            return null;
        }

        @Override
        public void onError(WebSocket from, Throwable error) {
            received.add(error.toString());
        }

        @Override
        public void close() {
            socket.abort();
        }
    }

    private static String call(String path, String json, UnaryOperator<WebSocket.Builder> options) throws Exception {
        try (Client client = new Client(path, options)) {
            String response = client.send(json).next();
            assertThat(client.next()).isEqualTo(CLOSED);
            return response;
        }
    }

    private static void put(byte[] value) {
        store.put(Op.Put.of(Bytes.utf8("foo"), Bytes.wrap(value))).join();
    }

    @Test
    void watchTakesRequestsAndSendsOneMessagePerResponse() throws Exception {
        try (Client client = new Client("/v3/watch")) {
            client.socket.sendText(WATCH.substring(0, 9), false).join();
            client.socket.sendPing(US_ASCII.encode("between fragments")).join();
            client.send(WATCH.substring(9));
            assertThat(client.next()).isEqualTo("pong between fragments");
            assertThat(client.next()).startsWith("{\"result\":{\"header\":{").endsWith("\"created\":true}}");

            byte[] large = new byte[300_000];
            put(large);
            assertThat(client.next()).endsWith(Base64.getEncoder().encodeToString(large) + "\"}}]}}");

            assertThat(client.send(" \n").send("{\"cancel_request\":{}}").next())
                    .contains("\"canceled\":true");
            client.socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
            assertThat(client.next()).isEqualTo(CLOSED);
        }
    }

    @Test
    void keepAliveAnswersPipelinedRequestsInOrder() throws Exception {
        try (Client client = new Client("/v3/lease/keepalive")) {
            for (int id = 1; id <= 100; id++) {
                client.send("{\"ID\":" + id + "}");
            }
            for (int id = 1; id <= 100; id++) {
                assertThat(client.next()).contains("\"ID\":\"" + id + "\"");
            }
        }
    }

    @Test
    @Full
    void clientThatPausesReadingGetsAllEventsFromBoundedMemory() throws Exception {
        try (Client client = new Client("/v3/watch")) {
            assertThat(client.send(WATCH).next()).contains("created");
            long first = store.revision() + 1;
            for (int i = 0; i < 20; i++) {
                put(new byte[1_000_000]);
            }
            assertThat(server.unreadBytes()).isLessThan(MEMORY_BYTES);

            for (long revision = first; revision <= store.revision(); ) {
                for (var event : JsonParser.parseString(client.next())
                        .getAsJsonObject()
                        .getAsJsonObject("result")
                        .getAsJsonArray("events")) {
                    var kv = event.getAsJsonObject().getAsJsonObject("kv");
                    assertThat(kv.get("mod_revision").getAsLong()).isEqualTo(revision++);
                }
            }
        }
    }

    @Test
    void invalidRequestEndsCallWithError() throws Exception {
        assertThat(call("/v3/watch", "{nonsense", builder -> builder))
                .startsWith("{\"error\":{\"grpc_code\":3,")
                .contains("not a valid JSON WatchRequest");
    }

    @Test
    void oversizedMessageClosesSocket() throws Exception {
        try (Client client = new Client("/v3/watch")) {
            client.send(" ".repeat((4 << 20) + 1));

            assertThat(client.next()).isEqualTo("closed 1009");
        }
    }

    @Test
    void incompleteMessagesCountAgainstMemoryLimit() throws Exception {
        String part = " ".repeat(3 << 20);
        try (Client first = new Client("/v3/watch");
                Client second = new Client("/v3/watch");
                Client third = new Client("/v3/watch")) {
            first.socket.sendText(part, false).join();
            second.socket.sendText(part, false).join();
            await("both messages are buffered", () -> server.unreadBytes() == 2L * part.length());
            third.socket.sendText(part, false).join();

            assertThat(third.next()).contains("the memory limit for responses is reached");
        }
    }

    @Test
    void acceptsOnlyConfiguredOrigins() throws Exception {
        assertThat(call("/v3/maintenance/status", "{}", builder -> builder.header("Origin", UI)))
                .contains("\"version\":");
        assertThatThrownBy(() -> new Client("/v3/watch", builder -> builder.header("Origin", "http://other.example")))
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        rejected ->
                                assertThat(rejected.getResponse().statusCode()).isEqualTo(403));
    }

    @Test
    void rejectsUpgradeWithoutKey() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.getOutputStream()
                    .write("GET /v3/watch HTTP/1.0\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
                            .getBytes(US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 400")
                    .contains("Sec-WebSocket-Key");
        }
    }

    @Test
    void takesTokenFromSubprotocolCookieOrHeader() throws Exception {
        String root = "{\"name\":\"root\",\"user\":\"root\",\"role\":\"root\",\"password\":\"secret\"}";
        for (String path : new String[] {"role/add", "user/add", "user/grant", "enable"}) {
            assertThat(call("/v3/auth/" + path, root, builder -> builder)).startsWith("{\"header\"");
        }
        String token = JsonParser.parseString(call("/v3/auth/authenticate", root, builder -> builder))
                .getAsJsonObject()
                .get("token")
                .getAsString();
        try (Client anonymous = new Client("/v3/watch");
                Client browser = new Client("/v3/watch", builder -> builder.subprotocols("Bearer", token))) {
            assertThat(anonymous.send(WATCH).next()).contains("\"canceled\":true", "user name is empty");
            assertThat(browser.socket.getSubprotocol()).isEqualTo("Bearer");
            assertThat(browser.send(WATCH).next()).endsWith("\"created\":true}}");
            assertThat(call("/v3/auth/user/list", "{}", builder -> builder.header("Cookie", "a=b; token=" + token)))
                    .contains("\"users\":[\"root\"]");
        } finally {
            assertThat(call("/v3/auth/disable", "{}", builder -> builder.header("Authorization", token)))
                    .startsWith("{\"header\"");
        }
    }
}
