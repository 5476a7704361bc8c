package io.quorlite.node.internal.admin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafCertificates;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.tls.TlsIdentity;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that unauthenticated clients cannot delay authenticated or local ones. */
@Timeout(60)
@RealTime
final class AdminServerTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final String ANSWER = "{\"is\":\"so\"}";

    @TempDir
    private Path directory = Path.of("");

    private final TestPki pki = new TestPki();
    private final CountDownLatch quorum = new CountDownLatch(1); // simulates a lost quorum
    private final List<Socket> sockets = new ArrayList<>();
    private final Credentials admin =
            pki.issue(LeafIdentity.admin(TestPki.CLUSTER, "admin"), LeafCertificates.LIFETIME, Instant.now());
    private final Routes routes = new Routes()
            .add("GET", "/v1/node", request -> Map.of("is", "so"))
            .add("POST", "/v1/stop", request -> Map.of("is", "so"))
            .add("GET", "/health", request -> {
                quorum.await();
                return "";
            })
            .addAsync("GET", "/readyz", request -> new CompletableFuture<>())
            .addAsync("GET", "/livez", request -> CompletableFuture.completedFuture(AdminReply.json(200, ANSWER)));
    private AdminServer server = new AdminServer(routes);
    private PeerAddress port = new PeerAddress("127.0.0.1", 1);

    private void start() throws IOException {
        port = new PeerAddress("127.0.0.1", FreePorts.drawOne());
        TlsIdentity identity = pki.identity(pki.node(1)).tls();
        server.listen(port, identity, (certificate, address) -> new AdminCaller(CallerRole.ADMIN, "admin", address));
        server.listen(directory.resolve("admin.sock"));
    }

    @AfterEach
    void stop() throws IOException {
        quorum.countDown();
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
    }

    @Test
    void rejectsMoreThan200Headers() throws Exception {
        start();
        String head = "GET /livez HTTP/1.1\r\nHost: x\r\n";

        assertThat(exchange(unauthenticatedSocket(), head + "a:b\r\n".repeat(199) + "\r\n"))
                .contains("200");
        assertThat(exchange(unauthenticatedSocket(), head + "a:b\r\n".repeat(200) + "\r\n"))
                .contains("400");
    }

    @Test
    void slowUnauthenticatedRequestsDoNotBlockOthers() throws Exception {
        start();
        for (int i = 0; i < 12; i++) {
            send(unauthenticatedSocket(), "GET /health HTTP/1.1\r\nHost: x\r\n\r\n");
            send(unauthenticatedSocket(), "GET /readyz HTTP/1.1\r\nHost: x\r\n\r\n");
        }

        assertThat(local()).isEqualTo(ANSWER);
        assertThat(remote()).isEqualTo(ANSWER);
        assertThat(exchange(unauthenticatedSocket(), "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n"))
                .as("and a probe that needs no quorum")
                .contains("200");
    }

    /** A node that removes itself from its cluster stops while the response to that request is in flight. */
    @Test
    void closeSendsResponsesToChangesInFlight() throws Exception {
        CountDownLatch received = new CountDownLatch(1);
        routes.addAsync("POST", "/v1/join", request -> {
            received.countDown();
            return new CompletableFuture<AdminReply>()
                    .completeOnTimeout(AdminReply.json(200, ANSWER), 500, TimeUnit.MILLISECONDS);
        });
        start();
        Socket socket = unauthenticatedSocket();
        send(socket, "POST /v1/join HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n");
        received.await();

        server.close();

        assertThat(exchange(socket, "")).contains("200");
    }

    @Test
    void reportsUnknownOutcomeOfChangeThatTheStopInterrupts() throws Exception {
        routes.add("POST", "/v1/leader", request -> {
            throw new InterruptedException();
        });
        start();
        AdminClient client = new AdminClient(new Endpoint.Local(directory.resolve("admin.sock")), null);

        assertThatThrownBy(() -> client.call("POST", "/v1/leader", null, LONG))
                .isInstanceOfSatisfying(
                        AgentException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.TIMEOUT))
                .hasMessageContainingAll("The node stopped", "outcome is unknown");
    }

    @Test
    void evictsIdleUnauthenticatedConnections() throws Exception {
        start();
        for (int i = 0; i < 100; i++) {
            sockets.add(new Socket(port.host(), port.port()));
        }

        assertThat(local()).isEqualTo(ANSWER);
        assertThat(remote()).isEqualTo(ANSWER);
        assertThat(exchange(unauthenticatedSocket(), "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n"))
                .as("a newcomer among them")
                .contains("200");
    }

    /** The client keeps sending bytes but never completes its request. */
    @Test
    @Full
    void closesUnauthenticatedConnectionAfterRequestTimeout() throws Exception {
        start();
        remote(); // warm up: a JVM's first handshakes could exceed the timeout below
        server.close();
        server = new AdminServer(
                routes, new RequestTimeoutHandler.Limits(Duration.ofSeconds(2), Duration.ofMinutes(10)));
        start();
        SSLSocket known = connect(pki.context(admin));
        SSLSocket slow = unauthenticatedSocket();
        send(known, "GET /v1/node HTTP/1.1\r\n");

        assertThatThrownBy(() -> {
                    while (true) {
                        send(slow, "X");
                        TimeUnit.MILLISECONDS.sleep(20); // the pace of a slow sender
                    }
                })
                .isInstanceOf(IOException.class);
        assertThat(exchange(known, "Host: x\r\n\r\n")).as("who is known").contains("200");
    }

    /** A browser sends the user's client certificate with requests from any page. */
    @ParameterizedTest
    @CsvSource({
        "Sec-Fetch-Site: cross-site, 403",
        "Sec-Fetch-Site: same-site, 403",
        "Origin: https://elsewhere.example, 403",
        "Origin: null, 403",
        "Sec-Fetch-Site: same-origin, 200",
        "Origin: https://n1.example:2381, 200",
        "Accept: */*, 200",
    })
    @Full
    void rejectsCrossSiteWritesButAllowsReads(String header, String status) throws Exception {
        start();
        SSLContext browser = pki.context(admin);
        String rest = " HTTP/1.1\r\nHost: n1.example:2381\r\nContent-Length: 0\r\n" + header + "\r\n\r\n";

        assertThat(exchange(connect(browser), "POST /v1/stop" + rest)).contains(" " + status + " ");
        assertThat(exchange(connect(browser), "GET /v1/node" + rest)).contains(" 200 ");
    }

    @Test
    void rejectsClientWithoutCertificate() throws Exception {
        start();

        assertThat(exchange(unauthenticatedSocket(), "GET /v1/node HTTP/1.1\r\nHost: x\r\n\r\n"))
                .contains(" 403 ");
    }

    private String local() {
        return new AdminClient(new Endpoint.Local(directory.resolve("admin.sock")), null)
                .call("GET", "/v1/node", null, LONG);
    }

    private String remote() {
        AdminClient client = new AdminClient(Endpoint.parse("https://" + port), pki.context(admin));
        return client.call("GET", "/v1/node", null, LONG);
    }

    private SSLSocket unauthenticatedSocket() throws Exception {
        SSLContext nobody = SSLContext.getInstance("TLS");
        nobody.init(null, new TrustManager[] {pki.identity(admin).tls().trustManager()}, null);
        return connect(nobody);
    }

    private SSLSocket connect(SSLContext context) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(port.host(), port.port());
        sockets.add(socket);
        socket.startHandshake();
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Sends a request and returns the start of the response's status line. */
    private static String exchange(Socket socket, String text) throws IOException {
        send(socket, text);
        socket.setSoTimeout(Math.toIntExact(LONG.toMillis()));
        return new String(socket.getInputStream().readNBytes(15), StandardCharsets.US_ASCII);
    }

    /** A node that leaves its cluster revokes the certificate with which it awaits the response. */
    @Test
    @Full
    void closesConnectionsOfARejectedCertificateAfterTheirResponses() throws Exception {
        AtomicReference<CallerRole> kind = new AtomicReference<>(CallerRole.ADMIN);
        port = new PeerAddress("127.0.0.1", FreePorts.drawOne());
        server.listen(
                port,
                pki.identity(pki.node(1)).tls(),
                (certificate, address) -> new AdminCaller(Objects.requireNonNull(kind.get()), "admin", address));
        SSLSocket waiting = connect(pki.context(admin));
        send(waiting, "GET /health HTTP/1.1\r\nHost: x\r\n\r\n");
        SSLSocket idle = connect(pki.context(admin));
        assertThat(exchange(idle, "GET /v1/node HTTP/1.1\r\nHost: x\r\n\r\n")).contains("200");

        kind.set(CallerRole.ANONYMOUS);

        idle.setSoTimeout(15_000);
        idle.getInputStream().transferTo(OutputStream.nullOutputStream()); // times out unless the server closes
        quorum.countDown();
        assertThat(exchange(waiting, "")).contains("200");
    }
}
