package io.quorlite.systemtests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.quorlite.common.internal.Pem;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.etcd.proto.rpc.WatchRequest;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.fixture.PortProbe;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * One connection of every kind to a node, with the same credentials. Each is used once a second and never reconnects,
 * so any interruption is visible.
 */
final class BusyConnections implements AutoCloseable {
    static final int SQL_PORT = 2383;
    static final int METRICS_PORT = 2381;

    private static final int CLIENT_PORT = 2379;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final String KEY = "{\"key\":\"YnVzeQ==\"}"; // busy
    private static final String WATCH = "{\"create_request\":" + KEY + "}";
    private static final String PIPELINE =
            "{\"requests\":[{\"type\":\"execute\",\"stmt\":{\"sql\":\"SELECT 1\"}},{\"type\":\"close\"}]}";
    private static final String UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
            + "Sec-WebSocket-Key: bG9uZyBjb25uZWN0aW9ucw==\r\n";

    private final String host;
    private final SSLContext tls;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final Map<String, AtomicInteger> uses = new TreeMap<>();
    private final Map<String, Throwable> ended = new ConcurrentHashMap<>();
    private final Map<String, String> failedRequests = new ConcurrentHashMap<>();

    private BusyConnections(AgentNode node, @Nullable Credentials credentials) {
        this.host = node.address();
        this.tls = PortProbe.context(credentials);
    }

    /** Connects to the client port and the admin port with the admin certificate in {@code pki}. */
    static BusyConnections withCertificate(AgentNode node, Path pki) throws Exception {
        BusyConnections all = new BusyConnections(node, admin(pki));
        all.requests("admin API", all.connect(2382), "GET /v1/members", "", "");
        all.requests("JSON puts", all.connect(CLIENT_PORT), "POST /v3/kv/put", "", KEY);
        all.drain("JSON watch", "events", all.stream(CLIENT_PORT, "POST /v3/watch", "", WATCH));
        Socket watch = all.stream(CLIENT_PORT, "GET /v3/watch", UPGRADE, "");
        sendText(watch, WATCH);
        all.drain("WebSocket watch", "events", watch);
        all.sql(CLIENT_PORT, "", "null");
        all.grpc(pki);
        all.jdbc(pki);
        return all;
    }

    static Credentials admin(Path pki) throws Exception {
        return new Credentials(
                Pem.privateKey(Files.readString(pki.resolve("admin.key"))),
                Pem.certificates(Files.readString(pki.resolve("admin.crt"))));
    }

    /** Connects to the SQL port and the metrics port. */
    static BusyConnections withToken(AgentNode node, String token) throws IOException {
        BusyConnections all = new BusyConnections(node, null);
        all.sql(SQL_PORT, "Authorization: Bearer " + token + "\r\n", '"' + token + '"');
        all.requests("probes", all.connect(METRICS_PORT), "GET /version", "", "");
        return all;
    }

    private void sql(int port, String authorization, String jwt) throws IOException {
        requests("SQL over HTTP", connect(port), "POST /sql/app/v2/pipeline", authorization, PIPELINE);
        drain("server-sent events", "\n\n", stream(port, "GET /sql/app/changes", authorization, ""));
        Socket socket = stream(port, "GET /sql/app/", UPGRADE + "Sec-WebSocket-Protocol: hrana2\r\n", "");
        repeat("SQL over WebSocket", () -> {
            sendText(socket, "{\"type\":\"hello\",\"jwt\":" + jwt + "}");
            readThrough(socket, "hello_ok");
        });
    }

    private void grpc(Path pki) throws IOException {
        ManagedChannel channel = EtcdClients.channel(host, CLIENT_PORT, pki, "admin");
        resources.add(channel::shutdownNow);
        var watch = ClientCalls.blockingBidiStreamingCall(channel, WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        repeat("gRPC watches", () -> {
            watch.write(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("quiet")))
                    .build());
            assertThat(watch.read(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).getCreated())
                    .isTrue();
        });
    }

    /** The driver does reconnect, but not with a certificate that is no longer trusted. */
    private void jdbc(Path pki) throws SQLException {
        Connection connection = DriverManager.getConnection(
                "jdbc:quorlite://" + host + ":" + CLIENT_PORT + "/app?cacert=" + pki.resolve("ca.crt") + "&cert="
                        + pki.resolve("admin.crt") + "&key=" + pki.resolve("admin.key"));
        resources.add(connection);
        repeat("JDBC", () -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO t VALUES (1)");
            }
        });
    }

    private Socket connect(int port) throws IOException {
        Socket socket = port == METRICS_PORT
                ? new Socket(host, port)
                : tls.getSocketFactory().createSocket(host, port);
        resources.add(socket);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private void requests(String kind, Socket socket, String request, String headers, String body) {
        repeat(kind, () -> {
            String head = exchange(socket, request, headers, body);
            Matcher length = Pattern.compile("(?i)content-length: (\\d+)").matcher(head);
            String response = length.find()
                    ? new String(socket.getInputStream().readNBytes(Integer.parseInt(length.group(1))), UTF_8)
                    : readThrough(socket, "\r\n0\r\n\r\n");
            if (!head.startsWith("HTTP/1.1 200") || response.contains("\"error\"")) {
                failedRequests.put(kind, head + response);
            }
        });
    }

    private Socket stream(int port, String request, String headers, String body) throws IOException {
        Socket socket = connect(port);
        assertThat(exchange(socket, request, headers, body)).containsPattern("^HTTP/1.1 (200|101)");
        return socket;
    }

    private void drain(String kind, String marker, Socket socket) {
        repeat(kind, 0, () -> readThrough(socket, marker));
    }

    /** Sends a request, and returns the head of its response. */
    private static String exchange(Socket socket, String request, String headers, String body) throws IOException {
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: " + body.length()
                                + "\r\n\r\n" + body)
                        .getBytes(UTF_8));
        return readThrough(socket, "\r\n\r\n");
    }

    private static String readThrough(Socket socket, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end, text.length() - end.length()) < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException(text.toString());
            }
            text.append((char) next);
        }
        return text.toString();
    }

    /** Sends a short WebSocket message, with a mask of zeros. */
    private static void sendText(Socket socket, String text) throws IOException {
        assertThat(text).hasSizeLessThan(126);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(6 + text.length())
                        .put((byte) 0x81)
                        .put((byte) (0x80 + text.length()))
                        .putInt(0)
                        .put(text.getBytes(UTF_8))
                        .array());
    }

    private void repeat(String kind, Executable use) {
        repeat(kind, 1_000, use);
    }

    private void repeat(String kind, long pauseMillis, Executable use) {
        AtomicInteger count = new AtomicInteger();
        uses.put(kind, count);
        DaemonThreads.start(kind, () -> {
            try {
                do {
                    use.execute();
                    count.incrementAndGet();
                } while (!closed.await(pauseMillis, TimeUnit.MILLISECONDS));
            } catch (Throwable e) {
                ended.put(kind, e);
            }
        });
    }

    /** Asserts that every connection still makes progress. */
    void assertOpen() throws InterruptedException {
        Map<String, Integer> before = new TreeMap<>();
        uses.forEach((kind, count) -> before.put(kind, count.get()));
        Waiting.until(
                "progress on every connection",
                Duration.ofMinutes(1),
                () -> !ended.isEmpty()
                        || uses.keySet().stream()
                                .allMatch(kind ->
                                        Objects.requireNonNull(uses.get(kind)).get() > before.getOrDefault(kind, 0)));
        assertThat(ended).isEmpty();
    }

    /** Asserts that every connection is open, and that no request has failed. */
    void assertUndisturbed() throws InterruptedException {
        assertOpen();
        assertThat(failedRequests).isEmpty();
    }

    /** Waits until the node has closed every connection. */
    void awaitClosed() throws InterruptedException {
        for (String kind : uses.keySet()) {
            Waiting.until("the end of " + kind, Duration.ofSeconds(40), () -> ended.containsKey(kind));
            assertThat(ended.get(kind))
                    .as(kind)
                    .isNotInstanceOfAny(SocketTimeoutException.class, TimeoutException.class, AssertionError.class);
        }
    }

    @Override
    public void close() throws Exception {
        closed.countDown();
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
