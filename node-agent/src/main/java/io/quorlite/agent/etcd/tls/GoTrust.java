package io.quorlite.agent.etcd.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Verifies certificate chains by the rules of Go's TLS library, so that the certificates that worked with etcd keep
 * working. Unlike the JDK, Go ignores a leaf's key usage and Netscape certificate type. Immutable.
 */
record GoTrust(List<X509Certificate> authorities) {
    /** How long before its {@code notBefore} time a certificate is accepted, to tolerate clock skew. */
    private static final Duration CLOCK_SKEW_TOLERANCE = Duration.ofMinutes(15);

    private static final String ANY_USAGE = "2.5.29.37.0";

    /** The role of a certificate's owner in a connection. */
    enum Usage {
        SERVER("1.3.6.1.5.5.7.3.1"),
        CLIENT("1.3.6.1.5.5.7.3.2");

        private final String oid;

        Usage(String oid) {
            this.oid = oid;
        }
    }

    /** Checks the signatures, dates and constraints of a chain, and the extended key usage of its leaf. */
    void verify(X509Certificate[] chain, Usage usage) throws CertificateException {
        X509Certificate leaf = chain[0];
        List<String> usages = leaf.getExtendedKeyUsage();
        if (usages != null && !usages.contains(ANY_USAGE) && !usages.contains(usage.oid)) {
            throw new CertificateException("the certificate's extended key usage does not permit TLS "
                    + usage.name().toLowerCase(Locale.ROOT) + " authentication");
        }
        Date time = Date.from(timeFor(chain));
        leaf.checkValidity(time);
        if (authorities.contains(leaf)) {
            return;
        }
        try {
            X509CertSelector target = new X509CertSelector();
            target.setCertificate(leaf);
            // Build each trust anchor from the CA's name and key only. Given a version 1 CA certificate, the JDK would
            // reject a leaf that expires after the CA.
            Set<TrustAnchor> anchors = authorities.stream()
                    .map(ca -> new TrustAnchor(ca.getSubjectX500Principal(), ca.getPublicKey(), null))
                    .collect(Collectors.toSet());
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
            parameters.setRevocationEnabled(false);
            parameters.setDate(time);
            parameters.addCertStore(
                    CertStore.getInstance("Collection", new CollectionCertStoreParameters(List.of(chain))));
            LenientCertificates.buildPath(chain, parameters);
        } catch (CertificateException e) {
            throw e;
        } catch (GeneralSecurityException e) {
            throw new CertificateException(
                    "cannot verify the certificate, which '" + leaf.getIssuerX500Principal()
                            + "' has issued, with the trusted CAs: " + e.getMessage(),
                    e);
        }
    }

    private static Instant timeFor(X509Certificate[] chain) {
        Instant now = Instant.now();
        return Stream.of(chain)
                .map(certificate -> certificate.getNotBefore().toInstant())
                .filter(start -> start.isAfter(now) && start.isBefore(now.plus(CLOCK_SKEW_TOLERANCE)))
                .max(Comparator.naturalOrder())
                .orElse(now);
    }
}
