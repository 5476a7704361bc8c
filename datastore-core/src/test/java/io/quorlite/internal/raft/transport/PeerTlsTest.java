package io.quorlite.internal.raft.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.tls.CertificateCheck;
import io.quorlite.tls.TestCa;
import io.quorlite.tls.TlsIdentity;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests peer connections with valid certificates of the cluster's CA, and with various invalid ones. */
@Timeout(180)
@RealTime
@Full
class PeerTlsTest {
    private static final long ONE = 0x11;
    private static final long TWO = 0x22;
    private static final int ECHO = PeerKinds.LEADER_REQUEST;
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private final TransportCluster cluster = new TransportCluster();
    private final LogLines log = new LogLines();
    private final Set<BigInteger> revoked = ConcurrentHashMap.newKeySet();
    private final TestCa ours;
    private final TestCa theirs;

    PeerTlsTest() throws Exception {
        ours = new TestCa("ours");
        theirs = new TestCa("theirs");
    }

    @AfterEach
    void close() {
        cluster.close();
        log.close();
    }

    /** Returns a check that the certificate names the member and is not revoked. */
    private CertificateCheck check() {
        return (certificate, memberId) -> {
            if (revoked.contains(certificate.getSerialNumber())) {
                return "certificate " + certificate.getSerialNumber() + " is revoked";
            }
            String subject = certificate.getSubjectX500Principal().getName();
            return subject.equals(TestCa.subject(memberId)) ? null : "it is the certificate of " + subject;
        };
    }

    private UnaryOperator<PeerTransportConfig.Builder> tls(TlsIdentity identity) {
        return builder -> builder.handshakeTimeoutMillis(30_000)
                .certificateCheckMillis(50)
                .tls(identity, check());
    }

    private PeerTransport startTwo(TlsIdentity identity) throws Exception {
        PeerTransport two = cluster.start(TWO, tls(identity));
        two.handle(ECHO, (from, payload, reply) -> reply.send(payload));
        return two;
    }

    private PeerTransport startTwo() throws Exception {
        return startTwo(ours.identity(ours.issue(TWO)));
    }

    @Test
    void membersWithSameCaCommunicate() throws Exception {
        startTwo();
        PeerTransport one = cluster.start(ONE, tls(ours.identity(ours.issue(ONE))));
        TransportCluster.connect(one, TWO);
        byte[] large = new byte[1 << 20];
        large[large.length - 1] = 1;

        assertThat(one.call(TWO, ECHO, large, Duration.ofSeconds(60)).get()).isEqualTo(large);
    }

    @Test
    void refusesAMemberWithoutACertificate() throws Exception {
        assertNeverConnects(ours.identity(new TestCa.Holder(null)), "TLS: ");
    }

    @Test
    void rejectsCertificateFromAnotherCa() throws Exception {
        assertNeverConnects(ours.identity(theirs.issue(ONE)), "unable to find valid certification path");
    }

    @Test
    void refusesAnExpiredCertificate() throws Exception {
        Instant now = Instant.now();
        assertNeverConnects(ours.identity(ours.issue(ONE, now.minus(DAY), now.minus(HOUR))), "NotAfter");
    }

    @Test
    void refusesACertificateThatIsNotValidYet() throws Exception {
        Instant now = Instant.now();
        assertNeverConnects(ours.identity(ours.issue(ONE, now.plus(HOUR), now.plus(DAY))), "NotBefore");
    }

    @Test
    void refusesTheCertificateOfAnotherMember() throws Exception {
        assertNeverConnects(ours.identity(ours.issue(0x33)), "it is the certificate of CN=33");
    }

    @Test
    void refusesARevokedCertificate() throws Exception {
        TestCa.Pair pair = ours.issue(ONE);
        revoked.add(pair.certificate().getSerialNumber());
        assertNeverConnects(ours.identity(pair), "is revoked");
    }

    /** Asserts that the connection is rejected, and that the rejecting side logs this only once despite retries. */
    private void assertNeverConnects(TlsIdentity identity, String reason) throws Exception {
        startTwo();
        PeerTransport stranger = cluster.start(ONE, tls(identity));

        stranger.keepConnected(List.of(TWO));

        Polling.await("refused", () -> !refusals(reason).isEmpty());
        Polling.await(
                "told",
                () -> !log.containing("WARN m0000000000000011 cannot complete the handshake")
                        .isEmpty());
        Thread.sleep(500); // ten more attempts
        assertThat(refusals(reason)).hasSize(1);
        assertThat(stranger.isConnected(TWO)).isFalse();
    }

    private List<String> refusals(String reason) {
        return log.containing("WARN m0000000000000022 closed a connection").stream()
                .filter(line -> line.contains(reason))
                .toList();
    }

    @Test
    void dialerAlsoVerifiesCertificate() throws Exception {
        startTwo(ours.identity(ours.issue(0x33)));
        PeerTransport one = cluster.start(ONE, tls(ours.identity(ours.issue(ONE))));

        one.keepConnected(List.of(TWO));

        Polling.await(
                "refused",
                () -> !log.containing("the peer's certificate was rejected: it is the certificate of CN=33")
                        .isEmpty());
        assertThat(one.isConnected(TWO)).isFalse();
    }

    @Test
    void revocationClosesEstablishedConnection() throws Exception {
        PeerTransport two = startTwo();
        TestCa.Pair pair = ours.issue(ONE);
        TestCa.Holder holder = new TestCa.Holder(pair);
        PeerTransport one = cluster.start(ONE, tls(ours.identity(holder)));
        one.keepConnected(List.of(TWO));
        Polling.await("connected", () -> one.isConnected(TWO));

        revoked.add(pair.certificate().getSerialNumber());

        Polling.await("closed", () -> !one.isConnected(TWO) && !two.hasConnection(ONE));
        assertThat(log.containing("is closing its connection to m0000000000000011: certificate"))
                .hasSize(1);

        holder.hold(ours.issue(ONE));
        Polling.await("connected with another", () -> one.isConnected(TWO));
    }

    @Test
    void rotatedCertificateAppliesOnlyToNewConnections() throws Exception {
        PeerTransport two = startTwo();
        TestCa.Pair first = ours.issue(ONE);
        TestCa.Holder holder = new TestCa.Holder(first);
        PeerTransport one = cluster.start(ONE, tls(ours.identity(holder)));
        one.keepConnected(List.of(TWO));
        Polling.await("connected", () -> one.isConnected(TWO) && two.hasConnection(ONE));

        holder.hold(ours.issue(ONE));
        Thread.sleep(300); // time for several certificate checks
        byte[] payload = {1, 2, 3};
        assertThat(one.call(TWO, ECHO, payload, Duration.ofSeconds(60)).get()).isEqualTo(payload);
        assertThat(log.containing("lost its connection")).isEmpty();

        two.disconnect(ONE, "for the test");
        Polling.await(
                "disconnected", () -> !log.containing("lost its connection").isEmpty());
        Polling.await("connected again", () -> one.isConnected(TWO) && two.hasConnection(ONE));
        revoked.add(first.certificate().getSerialNumber());
        Thread.sleep(300); // no connection uses the revoked certificate any more
        assertThat(log.containing("is revoked")).isEmpty();
        assertThat(one.isConnected(TWO)).isTrue();
    }

    @Test
    void plainTextClientIsDisconnectedWithOneWarning() throws Exception {
        PeerTransport two = startTwo();
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), two.boundAddress().port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));

            byte[] answer = socket.getInputStream().readAllBytes(); // at most a TLS alert, then end of stream
            assertThat(answer.length).isLessThan(Hello.BYTES);
        }
        Polling.await("logged", () -> !log.containing("closed a connection").isEmpty());
        assertThat(log.containing("WARN m0000000000000022 closed a connection")).hasSize(1);
    }

    /** Simulates a member on a busy machine that times out during the TLS handshake. The port must keep working. */
    @Test
    void abortedTlsHandshakeIsNotLogged() throws Exception {
        PeerTransport two = startTwo();
        TlsIdentity identity = ours.identity(ours.issue(ONE));
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(new KeyManager[] {identity.keyManager()}, new TrustManager[] {identity.trustManager()}, null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), two.boundAddress().port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            // a handshake record; the server has switched to its keys
            assertThat(socket.getInputStream().read()).isEqualTo(22);
            socket.getOutputStream().write(new byte[] {21, 3, 3, 0, 2, 1, 0}); // close_notify
            socket.getInputStream().readAllBytes();
        }

        PeerTransport one = cluster.start(ONE, tls(identity));
        one.keepConnected(List.of(TWO));
        Polling.await("connected", () -> one.isConnected(TWO));
        assertThat(log.containing("closed a connection")).isEmpty();
    }

    @Test
    void plainTextMemberCannotConnectToTlsMember() throws Exception {
        startTwo();
        PeerTransport plain = cluster.start(ONE);

        plain.keepConnected(List.of(TWO));

        Polling.await(
                "refused",
                () -> !log.containing("WARN m0000000000000022 closed a connection")
                        .isEmpty());
        assertThat(plain.isConnected(TWO)).isFalse();
    }
}
