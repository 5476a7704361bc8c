package io.quorlite.agent.etcd.tls;

import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.TlsContexts;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.ReloadingIdentity;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates TLS connections from certificate files. Each new connection uses the files' current content. No session is
 * resumed, because a resumed session would skip the verification. Thread-safe.
 */
public final class FileTls {
    private static final List<String> SYSTEM_CA_FILES =
            List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem");

    static {
        LenientCertificates.install();
        // Ignore SNI. The JDK fails a handshake if the SNI name is not a valid DNS name, such as etcd_1, and no server
        // in this process needs SNI.
        System.setProperty("jdk.tls.server.disableExtensions", "server_name");
    }

    private final TlsFiles files;
    private final ReloadedFiles<ReloadingIdentity> own;
    private final ReloadedFiles<ReloadingIdentity> dialing;
    private final @Nullable ReloadedFiles<GoTrust> trusted;
    private final @Nullable ReloadedFiles<Set<BigInteger>> revoked;

    /**
     * Loads the files.
     *
     * @throws AgentException if a file is unreadable or invalid
     */
    public FileTls(TlsFiles files) {
        this.files = files;
        this.own = keys(files.own());
        this.dialing = files.dialing().equals(files.own()) ? own : keys(files.dialing());
        Path ca = files.trustedCa();
        this.trusted = ca == null ? null : new ReloadedFiles<>(List.of(ca), () -> trusting(ca));
        Path crl = files.revocations();
        this.revoked = crl == null ? null : new ReloadedFiles<>(List.of(crl), () -> revokedSerials(crl));
    }

    /** Creates the server side of a connection. */
    public SSLEngine accepting() {
        SSLEngine engine = context(own, null).createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(files.versions().restrict(engine.getSSLParameters()));
        engine.setNeedClientAuth(trusted != null);
        return engine;
    }

    /** Creates the client side of a connection to {@code server}. */
    public SSLEngine dialing(PeerAddress server) {
        SSLEngine engine = context(dialing, server.host()).createSSLEngine(server.host(), server.port());
        engine.setUseClientMode(true);
        engine.setSSLParameters(files.versions().restrict(engine.getSSLParameters()));
        return engine;
    }

    /** Wraps a socket that is connected to {@code server}. */
    public Socket dialing(PeerAddress server, Socket connected) throws IOException {
        SSLSocket socket = (SSLSocket) context(dialing, server.host())
                .getSocketFactory()
                .createSocket(connected, server.host(), server.port(), true);
        socket.setSSLParameters(files.versions().restrict(socket.getSSLParameters()));
        return socket;
    }

    /** Returns why an open connection must be closed because its certificate is now revoked, or null to keep it. */
    public @Nullable String revocation(SSLSession session) {
        try {
            return revoked == null ? null : revocation(session.getPeerCertificates());
        } catch (SSLPeerUnverifiedException noCertificate) {
            return null;
        }
    }

    private @Nullable String revocation(Certificate[] chain) {
        Set<BigInteger> serials = revoked == null ? Set.of() : revoked.get();
        return Stream.of(chain)
                .map(certificate -> ((X509Certificate) certificate).getSerialNumber())
                .filter(serials::contains)
                .findFirst()
                .map(serial ->
                        "the certificate with serial " + serial.toString(16) + " is revoked in " + files.revocations())
                .orElse(null);
    }

    private SSLContext context(ReloadedFiles<ReloadingIdentity> keys, @Nullable String serverHost) {
        return TlsContexts.create(keys.get().tls().keyManager(), new Verifier(serverHost));
    }

    /** Returns the earliest expiry time of the certificates that this member presents. */
    public Instant expiry() {
        return Stream.of(own, dialing)
                .flatMap(keys -> Stream.of(chain(keys)))
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Verifies this member's certificates as a peer with the same flags would, if it reaches this member at
     * {@code host}.
     */
    public void verifyOwn(String host) throws CertificateException {
        new Verifier(host).checkServerTrusted(chain(own), "");
        if (trusted != null) {
            new Verifier(null).checkClientTrusted(chain(dialing), "");
        }
    }

    private static X509Certificate[] chain(ReloadedFiles<ReloadingIdentity> keys) {
        return keys.get().credentials().orElseThrow().chain().toArray(X509Certificate[]::new);
    }

    /**
     * Verifies the other side of one connection. The JDK would add its own checks to a plain {@code X509TrustManager}.
     */
    private final class Verifier extends X509ExtendedTrustManager {
        private final @Nullable String serverHost;

        Verifier(@Nullable String serverHost) {
            this.serverHost = serverHost;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (trusted == null) {
                throw new CertificateException("no CA is configured for client certificates");
            }
            trusted.get().verify(chain, GoTrust.Usage.CLIENT);
            requireAllowed(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (files.selfSigned()) {
                return;
            }
            (trusted == null ? systemTrust() : trusted.get()).verify(chain, GoTrust.Usage.SERVER);
            CertificateNames names = CertificateNames.of(chain[0]);
            if (serverHost == null || !names.covers(serverHost)) {
                throw new CertificateException(
                        "the peer's certificate is valid for " + names.alternatives() + ", not " + serverHost);
            }
            requireAllowed(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return trusted == null
                    ? new X509Certificate[0]
                    : trusted.get().authorities().toArray(X509Certificate[]::new);
        }
    }

    private void requireAllowed(X509Certificate[] chain) throws CertificateException {
        CertificateNames names = CertificateNames.of(chain[0]);
        List<String> commonNames = files.allowedCommonNames();
        if (!commonNames.isEmpty() && !commonNames.contains(names.commonName())) {
            throw new CertificateException("client certificate authentication failed: the common name '"
                    + names.commonName() + "' is not one of " + commonNames);
        }
        List<String> hosts = files.allowedHosts();
        if (!hosts.isEmpty() && hosts.stream().noneMatch(names::covers)) {
            throw new CertificateException("client certificate authentication failed: the certificate is valid for "
                    + names.alternatives() + ", and for none of " + hosts);
        }
        String revocation = revocation(chain);
        if (revocation != null) {
            throw new CertificateException(revocation);
        }
    }

    private static GoTrust systemTrust() throws CertificateException {
        Path bundle = Stream.concat(Stream.ofNullable(System.getenv("SSL_CERT_FILE")), SYSTEM_CA_FILES.stream())
                .map(Path::of)
                .filter(Files::isReadable)
                .findFirst()
                .orElseThrow(() -> new CertificateException("this host has no CA bundle; set --peer-trusted-ca-file"));
        try {
            return trusting(bundle);
        } catch (IOException e) {
            throw new CertificateException("cannot read the system's CAs from " + bundle, e);
        }
    }

    private static GoTrust trusting(Path file) throws IOException, CertificateException {
        return new GoTrust(Pem.certificateBlocks(text(file)));
    }

    private static ReloadedFiles<ReloadingIdentity> keys(TlsFiles.KeyPairFiles pair) {
        return new ReloadedFiles<>(List.of(pair.certificate(), pair.key()), () -> {
            Credentials credentials =
                    new Credentials(Pem.privateKey(text(pair.key())), Pem.certificateBlocks(text(pair.certificate())));
            requireMatch(credentials);
            ReloadingIdentity identity = new ReloadingIdentity(InstantSource.system());
            identity.setCredentials(credentials);
            return identity;
        });
    }

    private static void requireMatch(Credentials credentials) throws GeneralSecurityException {
        String algorithm = credentials.key().getAlgorithm();
        Signature signature = Signature.getInstance(
                switch (algorithm) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> algorithm;
                });
        signature.initSign(credentials.key());
        byte[] signed = signature.sign();
        boolean matches;
        try {
            signature.initVerify(credentials.certificate().getPublicKey());
            matches = signature.verify(signed);
        } catch (GeneralSecurityException otherKindOfKey) {
            matches = false;
        }
        if (!matches) {
            throw new CertificateException("the private key does not match the certificate");
        }
    }

    /**
     * Reads a revocation list in DER or PEM form. As in etcd, a listed serial number is revoked regardless of which CA
     * issued the certificate.
     */
    private static Set<BigInteger> revokedSerials(Path file) throws IOException, GeneralSecurityException {
        Collection<? extends CRL> lists;
        try (InputStream in = Files.newInputStream(file)) {
            lists = CertificateFactory.getInstance("X.509").generateCRLs(in);
        }
        if (lists.isEmpty()) {
            throw new CRLException("the file contains no certificate revocation list");
        }
        Set<BigInteger> serials = new HashSet<>();
        for (CRL list : lists) {
            Set<? extends X509CRLEntry> entries = ((X509CRL) list).getRevokedCertificates();
            if (entries != null) {
                entries.forEach(entry -> serials.add(entry.getSerialNumber()));
            }
        }
        return serials;
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replace("\uFEFF", "");
    }
}
