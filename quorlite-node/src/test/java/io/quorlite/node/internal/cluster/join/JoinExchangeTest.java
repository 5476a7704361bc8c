package io.quorlite.node.internal.cluster.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.LongSerializationPolicy;
import io.quorlite.node.internal.cluster.join.JoinFixture.JoiningNode;
import io.quorlite.node.internal.cluster.pki.CaRecords;
import io.quorlite.node.internal.cluster.pki.ClusterCa;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafCertificates;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.NodeSecurity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.ReloadingIdentity;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.tls.TlsIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RealTime
@Full
class JoinExchangeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Gson GSON = new GsonBuilder()
            .setLongSerializationPolicy(LongSerializationPolicy.STRING)
            .create();

    @TempDir
    Path folder;

    private final List<PeerAddress> reached = new CopyOnWriteArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private JoinFixture cluster;
    private JoiningNode n2;

    @BeforeEach
    void start() throws Exception {
        cluster = new JoinFixture(folder.resolve("n1"));
        n2 = cluster.joiningNode("n2", "10.0.0.12:2380");
    }

    @AfterEach
    void stop() throws IOException {
        for (Server server : servers) {
            server.listening.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1", "localhost"})
    void joinsByIpAddressOrHostName(String host) throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        JoinToken token = tokenFor(new PeerAddress(host, server.port()));
        PkiDirectory directory = new PkiDirectory(folder.resolve("n2"));

        JoinGrant grant = exchange(token).send(at -> n2.request(token), TIMEOUT);

        NodeSecurity security = NodeSecurity.open(directory, Instant::now);
        grant.store(security, n2.keys);
        assertThat(reached).containsExactly(new PeerAddress(host, server.port()));
        assertThat(directory.hasNode()).isTrue();
        assertThat(directory.keyEncryptionKey())
                .isEqualTo(cluster.security.directory().keyEncryptionKey());
        assertThat(security.peerSecurity()
                        .check()
                        .refusal(
                                security.certificate().orElseThrow(),
                                grant.invitation().memberId()))
                .isNull();
    }

    @Test
    void sendsNothingToServerWithDifferentCa() throws Exception {
        TestPki other = new TestPki();
        Server intruder = serve(other.identity(other.node(1)).tls(), 0);
        JoinToken token = tokenFor(intruder.address());

        refused(
                () -> exchange(token).send(at -> n2.request(token), TIMEOUT),
                ErrorKind.IDENTITY,
                intruder.address() + " presented CA " + other.ca.pin().brief() + ", but the token expects "
                        + token.pins().get(0).brief() + ". The connection may have been intercepted");
        assertThat(reached).isEmpty();
        assertThat(intruder.requests).isEmpty();
    }

    @Test
    void sendsNothingToAServerWhoseCertificateIsForAnotherHost() throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        JoinToken token = tokenFor(new PeerAddress("127.0.0.9", server.port()));

        refused(
                () -> exchange(token).send(at -> n2.request(token), TIMEOUT),
                ErrorKind.IDENTITY,
                "presented a certificate that is not valid: No subject alternative names matching");
        assertThat(server.requests).isEmpty();
    }

    /** A company-provided CA has issued these servers valid certificates for the same address. */
    @Test
    void sendsNothingToServerThatIsNotClusterNode() throws Exception {
        ClusterCa authority = new CaRecords(cluster.records)
                .signing(cluster.security.directory().keyEncryptionKey().orElseThrow());
        KeyPair keys = LeafCertificates.newKeys();
        X509Certificate elsewhere = LeafCertificates.issue(
                authority,
                keys.getPublic(),
                LeafIdentity.node(77, 1, "n1"),
                List.of("127.0.0.1"),
                Duration.ofDays(1),
                Instant.now());
        Credentials neighbour = new Credentials(keys.getPrivate(), List.of(elsewhere, authority.certificate()));

        assertRejectedBeforeRequest(TestPki.printer(authority), "CN=printer, which is not a cluster node");
        assertRejectedBeforeRequest(neighbour, "belongs to a node of cluster 000000000000004d");
    }

    private void assertRejectedBeforeRequest(Credentials shown, String problem) throws Exception {
        ReloadingIdentity identity = new ReloadingIdentity(Instant::now);
        identity.setCredentials(shown);
        identity.setTrustedCas(List.of(shown.chain().get(1)));
        Server server = serve(identity.tls(), 0);
        JoinToken token = tokenFor(server.address());

        refused(() -> exchange(token).send(at -> n2.request(token), TIMEOUT), ErrorKind.IDENTITY, problem);
        assertThat(reached).isEmpty();
        assertThat(server.requests).isEmpty();
    }

    @Test
    void triesAllEndpointsBeforeFailing() throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        TestPki other = new TestPki();
        Server intruder = serve(other.identity(other.node(1)).tls(), 0);
        PeerAddress silent = new PeerAddress("127.0.0.1", silentPort());
        JoinToken token = tokenFor(
                new PeerAddress("127.0.0.1", FreePorts.drawOne()), silent, intruder.address(), server.address());

        assertThat(exchange(token).send(at -> n2.request(token), TIMEOUT)).isNotNull();

        assertThat(reached).containsExactly(server.address());
    }

    @Test
    void failsAsUnreachableIfNoEndpointConnects() throws Exception {
        JoinToken token =
                tokenFor(new PeerAddress("127.0.0.1", FreePorts.drawOne()), new PeerAddress("no.such.host.invalid", 1));

        refused(
                () -> exchange(token).send(at -> n2.request(token), TIMEOUT),
                ErrorKind.UNREACHABLE,
                "No member is reachable at the addresses in the token: ");
    }

    @Test
    void reportsClustersRejection() throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        JoinToken token = tokenFor(server.address());
        cluster.joiningNode("n9", "10.0.0.19:2380").join(token);

        refused(
                () -> exchange(token).send(at -> n2.request(token), TIMEOUT),
                ErrorKind.TOKEN,
                "Token " + token.id() + " was already used by n9");
    }

    @Test
    void retriesAfterLostResponse() throws Exception {
        Server server = serve(cluster.security.tls(), 2);
        JoinToken token = tokenFor(server.address());

        JoinGrant grant = exchange(token).send(at -> n2.request(token), TIMEOUT);

        assertThat(server.requests).hasSize(3);
        assertThat(grant.members()).extracting(JoinGrant.Peer::name).containsExactly("n1");
        assertThat(cluster.admissions.tokens().get(token.id()).uses()).hasSize(1);
    }

    /**
     * A member closes a connection whose handshake is slow, as the first handshake of a new JVM on an overloaded host
     * can be.
     */
    @Test
    void retriesHandshakeThatMemberClosed() throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        server.handshakesToClose.set(2);
        JoinToken token = tokenFor(server.address());

        assertThat(exchange(token).send(at -> n2.request(token), TIMEOUT)).isNotNull();

        assertThat(server.requests).hasSize(1);
    }

    @Test
    void failsAsUnreachableAfterThreeClosedHandshakes() throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        server.handshakesToClose.set(3);
        JoinToken token = tokenFor(server.address());

        refused(
                () -> exchange(token).send(at -> n2.request(token), TIMEOUT),
                ErrorKind.UNREACHABLE,
                "No member is reachable at the addresses in the token: " + server.address());
    }

    /** Members report that they are busy if dozens of nodes join at once. */
    @Test
    void retriesIfMemberIsBusy() throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        server.timesBusy.set(2);
        JoinToken token = tokenFor(server.address());

        assertThat(exchange(token).send(at -> n2.request(token), TIMEOUT)).isNotNull();

        assertThat(server.requests).hasSize(3);
    }

    @Test
    void eventuallyJoinsWhereverConnectionBreaks() throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        try (BreakingLink link = new BreakingLink(server.port(), 700)) {
            JoinToken token = tokenFor(link.address());
            JoinGrant grant = null;
            while (grant == null) {
                try {
                    grant = exchange(token).send(at -> n2.request(token), TIMEOUT);
                } catch (AgentException broken) {
                    assertThat(broken.kind())
                            .as("a link that breaks is no certificate that is wrong: " + broken.text())
                            .isIn(ErrorKind.UNREACHABLE, ErrorKind.TIMEOUT);
                    assertThat(link.broken()).isLessThan(100);
                }
            }

            assertThat(link.broken())
                    .as("in the handshake, the request and the answer")
                    .isGreaterThan(5);
            assertThat(server.requests).as("answers that were lost").hasSizeGreaterThan(1);
            assertThat(cluster.admissions.tokens().get(token.id()).uses()).hasSize(1);
            assertThat(cluster.records.list(PendingJoin.RECORDS)).hasSize(1);
        }
    }

    @Test
    void reportsUnknownOutcomeIfAllResponsesAreLost() throws Exception {
        Server server = serve(cluster.security.tls(), Integer.MAX_VALUE);
        JoinToken token = tokenFor(server.address());

        // The exchange retries until its timeout, so start with a short one and double it if a slow machine never
        // reached the server.
        AgentException refusal;
        Duration time = Duration.ofSeconds(1);
        do {
            Duration given = time = time.multipliedBy(2);
            refusal = catchThrowableOfType(
                    AgentException.class, () -> exchange(token).send(at -> n2.request(token), given));
        } while (reached.isEmpty() && time.compareTo(TIMEOUT) < 0);

        assertThat(refusal).hasMessageContaining("may already have been admitted");
        assertThat(refusal.kind()).isEqualTo(ErrorKind.TIMEOUT);
    }

    /** To a host whose clock is ahead every token looks expired, so the cluster's clock must decide. */
    @Test
    void reportsClockSkewInsteadOfExpiredToken() throws Exception {
        Server server = serve(cluster.security.tls(), 0);
        JoinToken token = tokenFor(server.address());
        n2.clockAheadMillis = Duration.ofDays(2).toMillis();
        JoinExchange ahead = new JoinExchange(token, () -> Instant.now().plus(Duration.ofDays(2)), reached::add);

        refused(
                () -> ahead.send(at -> n2.request(token), TIMEOUT),
                ErrorKind.PREFLIGHT,
                "This host's clock is 2 d ahead of the cluster's");
    }

    @Test
    void reportsExpiredTokenIfNoMemberIsReachable() {
        JoinToken token = tokenFor(new PeerAddress("127.0.0.1", 1));
        JoinExchange later = new JoinExchange(token, () -> token.expires().plusSeconds(840), reached::add);

        refused(
                () -> later.send(at -> n2.request(token), TIMEOUT),
                ErrorKind.TOKEN,
                "Token " + token.id() + " expired 14 min ago.");
    }

    private JoinToken tokenFor(PeerAddress... endpoints) {
        return cluster.admissions.tokens().create(JoinTokens.CreateRequest.DEFAULT, List.of(endpoints));
    }

    private JoinExchange exchange(JoinToken token) {
        return new JoinExchange(token, Instant::now, reached::add);
    }

    private static void refused(
            org.assertj.core.api.ThrowableAssert.ThrowingCallable join, ErrorKind code, String message) {
        assertThatThrownBy(join).isInstanceOfSatisfying(AgentException.class, refusal -> {
            assertThat(refusal.getMessage()).contains(message);
            assertThat(refusal.kind()).isEqualTo(code);
        });
    }

    /** Returns the port of a server that accepts connections but never responds. */
    private int silentPort() throws IOException {
        Server silent = new Server(new ServerSocket(0, 10, InetAddress.getLoopbackAddress()), 0);
        servers.add(silent);
        return silent.port();
    }

    private Server serve(TlsIdentity identity, int answersLost) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {identity.keyManager()}, new TrustManager[] {identity.trustManager()}, null);
        SSLServerSocket listening =
                (SSLServerSocket) context.getServerSocketFactory().createServerSocket(0, 10);
        listening.setWantClientAuth(true);
        Server server = new Server(listening, answersLost);
        servers.add(server);
        Thread thread = new Thread(server::run, "test-admin");
        thread.setDaemon(true);
        thread.start();
        return server;
    }

    /** A minimal admin server that handles only join requests and can drop its first responses. */
    private final class Server {
        final List<String> requests = new CopyOnWriteArrayList<>();
        final AtomicInteger answersToLose;
        final AtomicInteger timesBusy = new AtomicInteger();
        final AtomicInteger handshakesToClose = new AtomicInteger();
        final ServerSocket listening;

        Server(ServerSocket listening, int answersLost) {
            this.listening = listening;
            this.answersToLose = new AtomicInteger(answersLost);
        }

        int port() {
            return listening.getLocalPort();
        }

        PeerAddress address() {
            return new PeerAddress("127.0.0.1", port());
        }

        void run() {
            while (!listening.isClosed()) {
                try (SSLSocket socket = (SSLSocket) listening.accept()) {
                    if (handshakesToClose.getAndDecrement() <= 0) {
                        serve(socket);
                    }
                } catch (IOException e) {
                    // this connection failed; accept the next one
                }
            }
        }

        private void serve(SSLSocket socket) throws IOException {
            String request = request(socket.getInputStream());
            requests.add(request);
            String status = "200 OK";
            Object answer;
            try {
                if (timesBusy.getAndDecrement() > 0) {
                    throw new AgentException(ErrorKind.UNREACHABLE, "BUSY", "too many requests; try again", "");
                }
                answer = cluster.admissions.admit(
                        GSON.fromJson(request.substring(request.indexOf("\r\n\r\n")), JoinRequest.class), "10.0.0.12");
            } catch (AgentException refusal) {
                status = "403 Forbidden";
                answer = new ErrorBody(
                        refusal.code(), refusal.kind().number(), refusal.text().toString());
            }
            if (answersToLose.getAndDecrement() > 0) {
                return;
            }
            byte[] body = GSON.toJson(answer).getBytes(StandardCharsets.UTF_8);
            String head = "HTTP/1.1 " + status + "\r\ncontent-length: " + body.length + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(body);
        }

        private String request(InputStream in) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            int length = -1;
            while (true) {
                int read = in.read();
                if (read < 0) {
                    throw new IOException("closed");
                }
                bytes.write(read);
                String text = bytes.toString(StandardCharsets.UTF_8);
                if (length < 0 && text.endsWith("\r\n\r\n")) {
                    length = bytes.size()
                            + Integer.parseInt(text.replaceAll("(?s).*Content-Length: (\\d+)\r\n.*", "$1"));
                }
                if (bytes.size() == length) {
                    return text;
                }
            }
        }
    }

    private record ErrorBody(String code, int exitCode, String message) {}
}
