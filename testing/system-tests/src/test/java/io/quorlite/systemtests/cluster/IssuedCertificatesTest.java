package io.quorlite.systemtests.cluster;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.quorlite.common.internal.Pem;
import io.quorlite.etcd.proto.election.ElectionGrpc;
import io.quorlite.etcd.proto.lock.LockGrpc;
import io.quorlite.etcd.proto.rpc.AuthGrpc;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.LeaseGrpc;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.WatchGrpc;
import io.quorlite.faults.Waiting;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.fixture.PortProbe;
import io.quorlite.systemtests.fixture.PortProbe.Port;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Tests {@code certs issue}, extra certificate names and the metrics port on a running node. */
@Full
@RealTime
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class IssuedCertificatesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int METRICS_PORT = 2381;
    private static final int USAGE = 2;
    private static final int CONFLICT = 9;
    private static final String DENIED = "metrics-only certificate may read only";
    private static final List<String> PROBES = List.of("/health", "/livez", "/readyz", "/version", "/metrics");

    private AgentCluster cluster;
    private AgentNode node;

    @BeforeAll
    void start() throws Exception {
        cluster = AgentCluster.create();
        node = cluster.node(1);
        node.init(
                "--tls-san",
                "etcd.example.org",
                "--tls-san",
                "192.0.2.10",
                "--listen-metrics",
                node.address() + ":" + METRICS_PORT);
    }

    @AfterAll
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void metricsOnlyCertificateReadsMetricsAndProbesOnBothPorts() throws Exception {
        SocketFactory tls = context(issue("metrics"), "metrics").getSocketFactory();
        for (Port port : List.of(Port.ETCD, Port.ADMIN)) {
            for (String path : PROBES) {
                assertThat(http(tls, node, port.number, "GET", path))
                        .as(port + path)
                        .startsWith("HTTP/1.1 200");
            }
        }
        assertThat(http(tls, node, Port.ADMIN.number, "GET", "/metrics"))
                .contains("etcd_server_has_leader 1", "quorlite_issued_certificates_due");
    }

    @Test
    void metricsOnlyCertificateCallsNoMethodOfTheClientPort() throws Exception {
        Path directory = issue("metrics");
        ManagedChannel channel = EtcdClients.channel(node.address(), Port.ETCD.number, directory, "metrics");
        try {
            for (ServiceDescriptor service : List.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor())) {
                service.getMethods().forEach(method -> assertDenied(channel, method));
            }
        } finally {
            channel.shutdownNow();
        }
        SSLContext tls = context(directory, "metrics");
        for (int session = 0; session < 2; session++) { // the second connection resumes the TLS session
            assertThat(http(tls.getSocketFactory(), node, Port.ETCD.number, "POST", "/v3/kv/range"))
                    .startsWith("HTTP/1.1 403")
                    .contains(DENIED);
        }
        assertThat(firstWatchMessage(tls)).contains(DENIED);
        node.ok("sql", "--create", "app", "-c", "CREATE TABLE IF NOT EXISTS t (n)");
        assertThatThrownBy(() -> query(directory, "metrics")).hasMessageContaining(DENIED);
        assertThat(http(tls.getSocketFactory(), node, Port.ETCD.number, "POST", "/sql/app/v2/pipeline"))
                .startsWith("HTTP/1.1 403");
        assertThat(query(issue("client"), "client")).isZero();
    }

    private static <Q, R> void assertDenied(ManagedChannel channel, MethodDescriptor<Q, R> method) {
        Q empty = method.parseRequest(new ByteArrayInputStream(new byte[0]));
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThatThrownBy(
                        () -> ClientCalls.blockingUnaryCall(channel, method, options, empty),
                        method.getFullMethodName())
                .hasMessageContaining(DENIED)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED));
    }

    private String firstWatchMessage(SSLContext tls) throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        WebSocket socket = HttpClient.newBuilder()
                .sslContext(tls)
                .build()
                .newWebSocketBuilder()
                .buildAsync(URI.create("wss://" + node.address() + ":2379/v3/watch"), new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
                        first.complete(text.toString());
                        return first;
                    }
                })
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        try {
            return first.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            socket.abort();
        }
    }

    private int query(Path directory, String role) throws Exception {
        String url = "jdbc:quorlite://" + node.address() + ":2379/app?cacert=" + directory.resolve("ca.crt") + "&cert="
                + directory.resolve(role + ".crt") + "&key=" + directory.resolve(role + ".key");
        try (var connection = DriverManager.getConnection(url);
                var rows = connection.createStatement().executeQuery("SELECT count(*) FROM t")) {
            assertThat(rows.next()).isTrue();
            return rows.getInt(1);
        }
    }

    /** Takes the routes from the API's description, which another test keeps equal to the routing table. */
    @Test
    void onlyAdminCertificateReachesOtherAdminRoutes() throws Exception {
        SocketFactory metrics = context(issue("metrics"), "metrics").getSocketFactory();
        Map<?, ?> api = map(new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(ROOT.resolve("docs/reference/admin-api.yaml"))));
        List<String> denied = new ArrayList<>();
        for (Map.Entry<?, ?> path : map(api.get("paths")).entrySet()) {
            for (Map.Entry<?, ?> operation : map(path.getValue()).entrySet()) {
                if (!path.getKey().equals("/metrics")
                        && !"anyone".equals(map(operation.getValue()).get("x-access"))) {
                    String method = operation.getKey().toString().toUpperCase(Locale.ROOT);
                    String target = path.getKey().toString().replaceAll("\\{\\w+}", "x");
                    assertThat(http(metrics, node, Port.ADMIN.number, method, target))
                            .as(method + " " + target)
                            .contains("FORBIDDEN", DENIED);
                    denied.add(target);
                }
            }
        }
        assertThat(denied).contains("/v1/status", "/v1/stop", "/ui");
        assertThat(http(metrics, node, Port.ADMIN.number, "POST", "/v1/certs/issue"))
                .contains(DENIED);
        assertThat(admits(node, Port.ADMIN, issue("client"), "client")).isFalse();
        assertThat(admits(node, Port.ADMIN, issue("admin"), "admin")).isTrue();
    }

    private static Map<?, ?> map(@Nullable Object value) {
        return (Map<?, ?>) Objects.requireNonNull(value);
    }

    @Test
    void peerPortRejectsIssuedCertificates() throws Exception {
        for (String role : List.of("metrics", "client", "admin")) {
            assertThat(admits(node, Port.PEER, issue(role), role)).as(role).isFalse();
        }
    }

    @Test
    void metricsPortServesAllMetricsAndProbesAndNothingElse() throws Exception {
        SocketFactory plain = SocketFactory.getDefault();
        for (String path : PROBES) {
            assertThat(http(plain, node, METRICS_PORT, "GET", path)).as(path).startsWith("HTTP/1.1 200");
        }
        String admin =
                http(context(node.pki(""), "admin").getSocketFactory(), node, Port.ADMIN.number, "GET", "/metrics");
        assertThat(metricNames(http(plain, node, METRICS_PORT, "GET", "/metrics")))
                .containsAll(metricNames(admin))
                .contains("etcd_server_has_leader", "quorlite_disk_free_bytes");
        for (String path : List.of("/v3/kv/range", "/v3/watch", "/v1/status", "/v1/join", "/ui")) {
            for (String method : List.of("GET", "POST")) {
                assertThat(http(plain, node, METRICS_PORT, method, path))
                        .as(path)
                        .startsWith("HTTP/1.1 404");
            }
        }
        ManagedChannel grpc = ManagedChannelBuilder.forAddress(node.address(), METRICS_PORT)
                .usePlaintext()
                .build();
        try {
            assertThatThrownBy(() -> EtcdClients.modRevisions(grpc)).hasMessageContaining("UNAVAILABLE");
        } finally {
            grpc.shutdownNow();
        }
    }

    private static Set<String> metricNames(String text) {
        return text.lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" ", -1)[2])
                .collect(Collectors.toSet());
    }

    @Test
    void changedNamesReissueTheCertificateWithoutARestart() throws Exception {
        assertThat(presentedNames(node)).contains("etcd.example.org", "192.0.2.10", node.address());

        assertThat(node.ok("config", "set", "tls.san=192.0.2.10").out()).contains("applied");
        Waiting.until(
                "the name to be dropped", LIMIT, () -> !presentedNames(node).contains("etcd.example.org"));
        node.ok("config", "set", "tls.san=192.0.2.10,etcd.example.org");
        Waiting.until("the name to be added", LIMIT, () -> presentedNames(node).contains("etcd.example.org"));
    }

    @Test
    void renewsInPlaceAndRevokesOneCertificate() throws Exception {
        String directory = cluster.folder().resolve("app").toString();
        JsonObject first = json("certs", "issue", "app", "--dir", directory, "--lifetime", "30d");
        Credentials old = credentials(Path.of(directory), "client");
        node.exits(CONFLICT, "certs", "issue", "app", "--dir", directory);
        assertThat(json("certs", "issue", "--renew", "--if-due", "--dir", directory)
                        .get("serial"))
                .isEqualTo(first.get("serial"));

        JsonObject second = json("certs", "issue", "--renew", "--dir", directory);
        assertThat(credentials(Path.of(directory), "client").key()).isNotEqualTo(old.key());
        assertThat(node.ok("certs", "status").out())
                .containsPattern("app +client .*/app +" + brief(first) + " +(29|30) d +replaced")
                .containsPattern("app +client .*/app +" + brief(second) + " +(29|30) d +valid");
        assertThat(admits(node, Port.ETCD, old)).isTrue();

        node.ok("certs", "revoke", brief(first), "--yes");
        assertThat(admits(node, Port.ETCD, old)).isFalse();
        assertThat(admits(node, Port.ETCD, Path.of(directory), "client")).isTrue();

        node.ok("certs", "revoke", "app", "--yes");
        assertThat(admits(node, Port.ETCD, Path.of(directory), "client")).isFalse();
        node.exits(AgentNode.REFUSED, "certs", "issue", "--renew", "--if-due", "--dir", directory);
        node.ok("certs", "issue", "app", "--force", "--dir", directory);
        assertThat(admits(node, Port.ETCD, Path.of(directory), "client")).isTrue();
    }

    private static String brief(JsonObject issued) {
        return issued.get("serial").getAsString().substring(0, 12);
    }

    @Test
    void rejectedRequestWritesNothing() throws Exception {
        String directory = cluster.folder().resolve("none").toString();
        node.exits(CONFLICT, "certs", "issue", node.name(), "--dir", directory);
        node.exits(USAGE, "certs", "issue", "a/b", "--dir", directory);
        node.exits(USAGE, "certs", "issue", "a", "--role", "node", "--dir", directory);
        node.exits(USAGE, "certs", "issue", "a", "--lifetime", "1s", "--dir", directory);
        node.exits(USAGE, "certs", "issue", "--renew", "--dir", directory);
        assertThat(Path.of(directory)).doesNotExist();
        node.exits(
                CONFLICT,
                "certs",
                "issue",
                "a",
                "--force",
                "--dir",
                node.pki("").toString());
        SocketFactory admin = context(node.pki(""), "admin").getSocketFactory();
        assertThat(http(admin, node, Port.ADMIN.number, "POST", "/v1/certs/issue"))
                .contains("role must be client, metrics or admin");
    }

    @Test
    void caRotationNamesTheCertificatesToRenew() throws Exception {
        Path monitoring = cluster.folder().resolve("monitoring");
        node.ok("monitoring", "export", "--dir", monitoring.toString());
        assertThat(monitoring.resolve("prometheus.yml"))
                .content()
                .contains("tls/metrics.key")
                .doesNotContain("admin");

        assertThat(node.ok("certs", "rotate-ca", "--keep-old", "0s").err())
                .contains("stop working at once", "prometheus in");
        Waiting.until("the rotation", LIMIT, () -> !json("certs", "status").has("rotation"));
        Waiting.until(
                "the old CA to be dropped",
                LIMIT,
                () -> !admits(node, Port.ETCD, monitoring.resolve("tls"), "metrics"));
        assertThat(node.ok("status").out()).contains("is rejected, because a CA rotation dropped its CA");

        node.ok("monitoring", "export", "--dir", monitoring.toString());
        assertThat(admits(node, Port.ETCD, monitoring.resolve("tls"), "metrics"))
                .isTrue();
        assertThat(monitoring.resolve("tls/ca.crt")).hasSameTextualContentAs(node.pki("ca.crt"));
    }

    @Test
    void refusesToRenewCertificateOfAnotherCluster() throws Exception {
        AgentNode other = cluster.node(2);
        other.init();
        Path metrics = cluster.folder().resolve("other-metrics");
        other.ok("certs", "issue", "m", "--role", "metrics", "--dir", metrics.toString());

        assertThat(node.exits(CONFLICT, "certs", "issue", "--renew", "--dir", metrics.toString())
                        .err())
                .contains("belongs to cluster");
    }

    private Path issue(String role) throws Exception {
        Path directory = Files.createTempDirectory(cluster.folder(), role);
        node.ok("certs", "issue", "test-" + role, "--role", role, "--dir", directory.toString());
        return directory;
    }

    private JsonObject json(String... command) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("-o", "json"));
        return JsonParser.parseString(node.ok(all.toArray(String[]::new)).out()).getAsJsonObject();
    }

    private static Credentials credentials(Path directory, String role) throws Exception {
        return new Credentials(
                Pem.privateKey(Files.readString(directory.resolve(role + ".key"))),
                Pem.certificates(Files.readString(directory.resolve(role + ".crt"))));
    }

    private static SSLContext context(Path directory, String role) throws Exception {
        return PortProbe.context(credentials(directory, role));
    }

    private static boolean admits(AgentNode target, Port port, Path directory, String role) throws Exception {
        return admits(target, port, credentials(directory, role));
    }

    private static boolean admits(AgentNode target, Port port, Credentials credentials) throws Exception {
        LeafIdentity own = LeafIdentity.of(credentials(target.pki(""), "node").certificate())
                .orElseThrow();
        return new PortProbe(target.address(), own)
                .connect(port, credentials, LeafIdentity.node(own.clusterId(), 7, "other"))
                .letIn();
    }

    private static List<String> presentedNames(AgentNode target) throws Exception {
        try (SSLSocket socket = (SSLSocket)
                PortProbe.context(null).getSocketFactory().createSocket(target.address(), Port.ADMIN.number)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                    .getSubjectAlternativeNames().stream()
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        }
    }

    /** Returns the whole response to a request with an empty JSON object. */
    private static String http(SocketFactory sockets, AgentNode target, int port, String method, String path)
            throws IOException {
        try (Socket socket = sockets.createSocket(target.address(), port)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            socket.getOutputStream()
                    .write((method + " " + path
                                    + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
