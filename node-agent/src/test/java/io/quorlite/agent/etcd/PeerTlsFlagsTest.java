package io.quorlite.agent.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.etcd.peer.EtcdPeerPort;
import io.quorlite.agent.etcd.peer.PeerClient;
import io.quorlite.agent.etcd.peer.PeerRoutes;
import io.quorlite.agent.etcd.peer.PeerServer;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.NetscapeCertType;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connects two peer ports that are configured with etcd's flags. The client ports use the same TLS code. */
@JdkSensitive
@Full
class PeerTlsFlagsTest {
    private final List<PeerServer> servers = new ArrayList<>();
    private CertificateFiles ca;
    private int port;

    @TempDir
    Path folder;

    @BeforeEach
    void issue() throws Exception {
        ca = new CertificateFiles(folder.resolve("ca"));
        ca.issue("server", "EC", "member", "127.0.0.1");
        ca.issue("client", "EC", "member", "127.0.0.1");
    }

    @AfterEach
    void close() {
        servers.forEach(PeerServer::close);
    }

    private EtcdPeerPort peerPort(String flags) throws IOException {
        return Listeners.of(EtcdFlags.of("--listen-peer-urls=https://127.0.0.1:" + port + " " + flags), folder)
                .peers();
    }

    private void serve(String flags) throws IOException {
        port = FreePorts.drawOne();
        EtcdPeerPort served = peerPort(flags);
        served.routes().put("/hello", () -> PeerRoutes.Reply.text(200, "hello"));
        servers.add(PeerServer.start(served));
    }

    private void assertAdmitted(String flags) throws IOException {
        try (PeerClient.Response response =
                peerPort(flags).client().get(new PeerAddress("127.0.0.1", port), "/hello")) {
            assertThat(response.text()).isEqualTo("hello");
        }
    }

    private void assertRejected(String flags) throws IOException {
        PeerClient client = peerPort(flags).client();
        assertThatIOException()
                .isThrownBy(() ->
                        client.get(new PeerAddress("127.0.0.1", port), "/hello").close());
    }

    @Test
    void admitsRsaAndEcCertificatesOfTheTrustedCaOnly() throws Exception {
        ca.issue("rsa", "RSA", "member", "127.0.0.1");
        CertificateFiles other = new CertificateFiles(folder.resolve("other"));
        other.issue("client", "EC", "member", "127.0.0.1");
        serve(ca.peerFlags("rsa"));

        assertAdmitted(ca.peerFlags("client"));
        assertAdmitted(ca.peerFlags("rsa") + "--tls-max-version=TLS1.2");
        assertRejected(other.peerFlags("client") + "--peer-trusted-ca-file=" + ca.file("ca.crt"));
        assertRejected(ca.peerFlags("client") + "--peer-trusted-ca-file=" + other.file("ca.crt"));
    }

    @Test
    void ignoresTheKeyUsageAndTheNetscapeTypeButNotTheExtendedKeyUsage() throws Exception {
        X500Name subject = new X500Name("CN=member");
        Extension encipher = Extension.create(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyEncipherment | KeyUsage.dataEncipherment));
        Extension netscape = Extension.create(
                MiscObjectIdentifiers.netscapeCertType, false, new NetscapeCertType(NetscapeCertType.sslServer));
        Extension serverOnly = Extension.create(
                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
        ca.issue("odd", "RSA", subject, List.of(encipher, netscape), "127.0.0.1");
        ca.issue("serving", "EC", subject, List.of(serverOnly), "127.0.0.1");
        serve(ca.peerFlags("odd"));

        assertAdmitted(ca.peerFlags("odd"));
        assertAdmitted(ca.peerFlags("odd") + "--tls-max-version=TLS1.2");
        assertRejected(ca.peerFlags("serving"));
    }

    @ParameterizedTest
    @CsvSource({"EC", "RSA"})
    void verifiesACertificateWithAnEmptySubjectAndANonCriticalName(String algorithm) throws Exception {
        X500Name empty = new X500Name(new RDN[0]);
        CertificateFiles other = new CertificateFiles(folder.resolve("other"));
        ca.issue("nameless", algorithm, empty, List.of(), "127.0.0.1");
        other.issue("nameless", algorithm, empty, List.of(), "127.0.0.1");
        serve(ca.peerFlags("nameless"));

        assertAdmitted(ca.peerFlags("nameless"));
        assertRejected(other.peerFlags("nameless") + "--peer-trusted-ca-file=" + ca.file("ca.crt"));
    }

    @Test
    void rejectsAShortKeyInACertificateThatOnlyBouncyCastleParses() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(768);
        ca.issue("weak", generator.generateKeyPair(), new X500Name(new RDN[0]), List.of(), "127.0.0.1");
        port = FreePorts.drawOne();

        assertThatThrownBy(() -> Objects.requireNonNull(
                                peerPort(ca.peerFlags("weak")).tls())
                        .verifyOwn("127.0.0.1"))
                .hasMessageContaining("768 bits");
    }

    @Test
    void dialsWithTheSchemeOfTheMemberList() throws Exception {
        serve(ca.peerFlags("server"));
        PeerAddress server = new PeerAddress("127.0.0.1", port);
        EtcdPeerPort plain = peerPort("--listen-peer-urls=http://127.0.0.1:1");
        assertThatIOException()
                .isThrownBy(() -> plain.client().get(server, "/hello").close());

        plain.followSchemes(
                server::equals,
                TlsOptions.PEER.loadForDialing(
                        EtcdFlags.of(ca.peerFlags("client").strip()), folder));

        try (PeerClient.Response response = plain.client().get(server, "/hello")) {
            assertThat(response.text()).isEqualTo("hello");
        }
    }

    @Test
    void ignoresPeerCertificatesBesideHttpUrls() throws Exception {
        String flags = ca.peerFlags("server") + "--peer-client-cert-auth --listen-peer-urls=http://127.0.0.1:1";

        assertThat(peerPort(flags).usesTls()).isFalse();
    }

    @Test
    void reportsTheEarliestExpiryOfItsCertificates() throws Exception {
        X509Certificate peer = ca.issue("server", "EC", "member", "127.0.0.1");
        String flags = "--auto-tls --listen-metrics-urls=https://127.0.0.1:1 --listen-peer-urls=https://127.0.0.1:2";

        assertThat(Listeners.of(EtcdFlags.of(flags + ca.peerFlags("server")), folder)
                        .certificateExpiry())
                .isEqualTo(peer.getNotAfter().toInstant());
    }

    @Test
    void dialingPeerVerifiesTheHostButNeverByCommonName() throws Exception {
        ca.issue("server", "EC", "127.0.0.1", "127.0.0.9");
        serve(ca.peerFlags("server"));

        assertRejected(ca.peerFlags("client"));
    }

    @Test
    void peerMustConnectFromAnAddressInItsCertificate() throws Exception {
        ca.issue("elsewhere", "EC", "member", "127.0.0.9");
        ca.issue("named", "EC", "member", "localhost");
        ca.issue("bare", "EC", "member");
        serve(ca.peerFlags("server"));

        assertRejected(ca.peerFlags("elsewhere"));
        assertAdmitted(ca.peerFlags("named"));
        assertAdmitted(ca.peerFlags("bare"));
        assertAdmitted(ca.peerFlags("elsewhere") + "--peer-client-cert-file=" + ca.file("client.crt")
                + " --peer-client-key-file=" + ca.file("client.key"));

        serve(ca.peerFlags("server") + "--peer-skip-client-san-verification");
        assertAdmitted(ca.peerFlags("elsewhere"));
    }

    @Test
    void admitsOnlyTheAllowedNames() throws Exception {
        ca.issue("other", "EC", "other", "127.0.0.1", "*.etcd.test");
        serve(ca.peerFlags("server") + "--peer-cert-allowed-cn=x,member");
        assertAdmitted(ca.peerFlags("client"));
        assertRejected(ca.peerFlags("other"));

        serve(ca.peerFlags("server") + "--peer-cert-allowed-hostname=a.etcd.test");
        assertAdmitted(ca.peerFlags("other"));
        assertRejected(ca.peerFlags("client"));
    }

    @Test
    void reloadsTheCertificateTheCaAndTheRevocationList() throws Exception {
        X509Certificate client = ca.issue("client", "EC", "member", "127.0.0.1");
        serve(ca.peerFlags("server") + "--peer-crl-file=" + ca.file("crl"));
        assertAdmitted(ca.peerFlags("client"));

        ca.revoke(client);
        assertRejected(ca.peerFlags("client"));
        Files.writeString(ca.file("crl"), "");
        assertRejected(ca.peerFlags("client"));

        ca = new CertificateFiles(folder.resolve("ca"));
        ca.issue("server", "EC", "member", "127.0.0.1");
        ca.issue("client", "EC", "member", "127.0.0.1");
        assertAdmitted(ca.peerFlags("client"));
    }

    @Test
    void keepsTheOldCertificateWhileTheKeyDoesNotMatch() throws Exception {
        serve(ca.peerFlags("server"));

        Files.writeString(ca.file("server.key"), Files.readString(ca.file("client.key")));

        assertAdmitted(ca.peerFlags("client"));
        assertThatThrownBy(() -> peerPort(ca.peerFlags("server"))).hasMessageContaining("does not match");
    }

    @Test
    void restrictsVersionsAndCipherSuites() throws Exception {
        String older = ca.peerFlags("client") + "--tls-max-version=TLS1.2 ";
        serve(ca.peerFlags("server") + "--tls-min-version=TLS1.3");
        assertRejected(older);

        serve(ca.peerFlags("server") + "--cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305");
        assertAdmitted(older);
        assertAdmitted(ca.peerFlags("client") + "--tls-min-version=TLS1.3");
        assertRejected(older + "--cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
    }

    @Test
    void selfSignedPeersConnectAndKeepTheirCertificate() throws Exception {
        serve("--peer-auto-tls");
        String certificate = Files.readString(folder.resolve("fixtures/peer/cert.pem"));

        assertAdmitted("--peer-auto-tls");
        assertRejected(ca.peerFlags("client"));
        assertThat(folder.resolve("fixtures/peer/cert.pem")).hasContent(certificate);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--peer-auto-tls --client-cert-auth | --client-cert-auth would have no effect",
                "--peer-auto-tls --trusted-ca-file=a | --trusted-ca-file would have no effect",
                "--peer-auto-tls --peer-client-cert-auth | set --peer-trusted-ca-file",
                "--peer-auto-tls --peer-cert-allowed-cn=a | set --peer-trusted-ca-file",
                "--peer-auto-tls --peer-trusted-ca-file=a | --peer-trusted-ca-file would have no effect",
                "--peer-cert-file=a | must both be present",
                "--peer-cert-file=a --peer-key-file=b | cannot load a and b",
                "--name=a | needs a certificate",
                "--peer-auto-tls --listen-metrics-urls=https://127.0.0.1:1 | needs a certificate",
                "--peer-auto-tls --cipher-suites=TLS_NONE | unexpected TLS cipher suite",
                "--peer-auto-tls --tls-min-version=TLS1.1 | unexpected TLS version",
                "--peer-auto-tls --initial-advertise-peer-urls=http://127.0.0.1:1 | all http or all https",
                "--listen-peer-urls=http://example.test:1 | expected IP"
            })
    void refusesFlagsThatCannotTakeEffect(String flags, String message) {
        assertThatThrownBy(() -> peerPort(flags)).hasMessageContaining(message);
    }
}
