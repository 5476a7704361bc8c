package io.quorlite.node.internal.admin.server;

import java.security.cert.X509Certificate;

/**
 * Determines the identity of an admin API caller from its client certificate, whose chain TLS has already verified.
 * Thread-safe; must not block.
 */
@FunctionalInterface
public interface CallerCheck {
    /**
     * Returns the caller for a certificate. A rejected certificate, such as a revoked one, yields an anonymous caller.
     */
    AdminCaller caller(X509Certificate certificate, String address);
}
