package io.quorlite.internal.support;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;

/** Explains TLS errors that a wrong clock can cause. The JDK's messages do not mention the clock. */
public final class CertificateDates {
    private CertificateDates() {}

    /** Returns the explanation if a certificate's validity period is among the causes of {@code failure}. */
    public static Optional<String> explain(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            boolean expired = cause instanceof CertificateExpiredException;
            if (expired || cause instanceof CertificateNotYetValidException) {
                // only the date, because the log suppresses a repeated error only if its text is the same
                return Optional.of("the certificate " + (expired ? "has expired" : "is not valid yet") + " ("
                        + cause.getMessage() + "), or a clock is wrong; this host's clock reads "
                        + LocalDate.now(ZoneOffset.UTC));
            }
        }
        return Optional.empty();
    }
}
