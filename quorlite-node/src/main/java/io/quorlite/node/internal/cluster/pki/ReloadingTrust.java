package io.quorlite.node.internal.cluster.pki;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager whose trusted CAs can be replaced at any time. It applies the JDK's checks: chain, validity, key
 * usage, and host name if the connection requires that. To tolerate clock skew, it accepts a certificate up to
 * {@link #CLOCK_SKEW_TOLERANCE} before its {@code notBefore} time. If {@code checksDates} is false, it verifies a
 * certificate as if the current time were within the validity period, and the caller must check the dates. Thread-safe.
 */
final class ReloadingTrust extends X509ExtendedTrustManager {
    /**
     * How long before its {@code notBefore} time a certificate is accepted. Certificates are also issued with a
     * backdated {@code notBefore}. Together, the two margins let a node connect even if its clock is ten minutes off.
     */
    static final Duration CLOCK_SKEW_TOLERANCE = Duration.ofMinutes(15);

    private final InstantSource clock;
    private final boolean checksDates;
    private volatile List<X509Certificate> authorities = List.of();

    ReloadingTrust(InstantSource clock, boolean checksDates) {
        this.clock = clock;
        this.checksDates = checksDates;
    }

    void setTrustedCas(List<X509Certificate> authorities) {
        this.authorities = List.copyOf(authorities);
    }

    List<X509Certificate> trustedCas() {
        return authorities;
    }

    /**
     * Creates a PKIX trust manager with the validation time chosen for {@code chain}. Creating one per call is cheap
     * compared with a handshake.
     */
    private X509ExtendedTrustManager verifier(X509Certificate[] chain) throws CertificateException {
        Set<TrustAnchor> anchors = new HashSet<>();
        authorities.forEach(authority -> anchors.add(new TrustAnchor(authority, null)));
        if (anchors.isEmpty()) {
            throw new CertificateException("this node has no trusted CA yet");
        }
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, new X509CertSelector());
            parameters.setRevocationEnabled(false); // the DenyList handles revocation
            parameters.setDate(Date.from(timeFor(chain)));
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(new CertPathTrustManagerParameters(parameters));
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509ExtendedTrustManager verifier) {
                    return verifier;
                }
            }
        } catch (GeneralSecurityException e) {
            throw new CertificateException("cannot initialize certificate verification", e);
        }
        throw new CertificateException("this JDK provides no X.509 trust manager");
    }

    private Instant timeFor(X509Certificate[] chain) {
        Instant now = clock.instant();
        Instant latestStart = Arrays.stream(chain)
                .map(certificate -> certificate.getNotBefore().toInstant())
                .max(Instant::compareTo)
                .orElse(now);
        if (latestStart.isAfter(now)) {
            return !checksDates || latestStart.isBefore(now.plus(CLOCK_SKEW_TOLERANCE)) ? latestStart : now;
        }
        Instant end = chain.length == 0 ? now : chain[0].getNotAfter().toInstant();
        return !checksDates && end.isBefore(now) ? end : now;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verifier(chain).checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verifier(chain).checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verifier(chain).checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verifier(chain).checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        verifier(chain).checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        verifier(chain).checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.toArray(X509Certificate[]::new);
    }
}
