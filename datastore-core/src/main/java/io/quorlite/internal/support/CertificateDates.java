package io.quorlite.internal.support;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Explains TLS errors that a wrong clock can cause. The JDK's messages do not mention the clock. */
public final class CertificateDates {
    private CertificateDates() {}

    /** Returns the explanation if a certificate's validity period is among the causes of {@code failure}. */
    public static Optional<String> explain(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            boolean expired = cause instanceof CertificateExpiredException;
            if (expired || cause instanceof CertificateNotYetValidException) {
                return Optional.of("the certificate " + (expired ? "has expired" : "is not valid yet") + " ("
                        + cause.getMessage() + "), or a clock is wrong; this host's clock reads "
                        + Instant.now().truncatedTo(ChronoUnit.SECONDS));
            }
        }
        return Optional.empty();
    }
}
