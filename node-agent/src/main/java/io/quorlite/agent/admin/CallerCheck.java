package io.quorlite.agent.admin;

import java.security.cert.X509Certificate;

/** Maps a certificate with a verified chain to a caller. Thread-safe; must not block. */
@FunctionalInterface
public interface CallerCheck {
    /**
     * Returns the caller for a certificate. A rejected certificate, such as a revoked one, yields an anonymous caller.
     */
    AdminCaller caller(X509Certificate certificate, String address);
}
