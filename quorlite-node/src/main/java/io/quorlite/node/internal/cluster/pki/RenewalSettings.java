package io.quorlite.node.internal.cluster.pki;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The settings for issuing and renewing a node's certificates.
 *
 * @param hosts the node's IP addresses and host names
 * @param lifetime the validity period of each new certificate
 * @param renewAt the fraction of its lifetime after which a certificate is renewed, between 0 and 1
 */
public record RenewalSettings(List<String> hosts, Duration lifetime, double renewAt) {
    public static final double RENEW_AT = 0.67;
    private static final Duration CHECK_INTERVAL_MAX = Duration.ofMinutes(10);
    private static final Duration CHECK_INTERVAL_MIN = Duration.ofSeconds(1);
    private static final int CHECKS_PER_LIFETIME = 40;

    public RenewalSettings {
        hosts = hosts.stream().map(LeafCertificates::canonicalHost).distinct().toList();
        if (!(renewAt > 0 && renewAt < 1)) {
            throw new IllegalArgumentException(
                    "the renewal point must be a fraction of the certificate lifetime between 0 and 1, not " + renewAt);
        }
        if (lifetime.compareTo(Duration.ofSeconds(10)) < 0) {
            throw new IllegalArgumentException("the certificate lifetime must be at least 10 seconds, not " + lifetime);
        }
        if (hosts.size() > LeafCertificates.HOSTS_MAX) {
            throw new IllegalArgumentException("a certificate can have at most " + LeafCertificates.HOSTS_MAX
                    + " host names and addresses, not " + hosts.size());
        }
    }

    /** Returns the default settings: a lifetime of one year, with renewal after two thirds of it. */
    public static RenewalSettings of(List<String> hosts) {
        return new RenewalSettings(hosts, LeafCertificates.LIFETIME, RENEW_AT);
    }

    /**
     * Returns the time at which {@code certificate} is due for renewal. The lifetime counts from the time of issue, not
     * from the backdated start of validity.
     */
    Instant renewalOf(X509Certificate certificate) {
        Instant issued = certificate.getNotBefore().toInstant().plus(LeafCertificates.BACK_DATED);
        Instant end = certificate.getNotAfter().toInstant();
        return issued.plusMillis((long) (Duration.between(issued, end).toMillis() * renewAt));
    }

    /** Returns the interval between renewal checks. */
    Duration interval() {
        Duration part = lifetime.dividedBy(CHECKS_PER_LIFETIME);
        return part.compareTo(CHECK_INTERVAL_MAX) > 0
                ? CHECK_INTERVAL_MAX
                : part.compareTo(CHECK_INTERVAL_MIN) < 0 ? CHECK_INTERVAL_MIN : part;
    }
}
