package io.quorlite.tls;

import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * A certificate verifier for checks beyond chain validation, such as revocation. It is called after the TLS handshake
 * has verified the chain, and periodically while the connection is open. Must be thread-safe and must not block.
 */
@FunctionalInterface
public interface CertificateCheck {
    /**
     * Checks the certificate of a new connection.
     *
     * @param certificate the peer's leaf certificate
     * @param memberId the member ID that the peer claims; 0 if it claims none
     * @return a human-readable reason for rejecting the connection, or null to accept it
     */
    @Nullable String refusal(X509Certificate certificate, long memberId);

    /**
     * Rechecks the certificate of an established connection. An implementation may accept a certificate that has
     * expired since the connection was opened. Defaults to {@link #refusal}.
     *
     * @return a human-readable reason for closing the connection, or null to keep it
     */
    default @Nullable String refusalOfStanding(X509Certificate certificate, long memberId) {
        return refusal(certificate, memberId);
    }
}
