package io.quorlite.node.internal.cluster.pki;

import io.quorlite.auth.Caller;
import java.security.cert.X509Certificate;

/**
 * Maps a TLS client certificate to the identity that etcd's authorization checks use. A certificate with the role
 * {@code client} authenticates the etcd user with the certificate's name. Admin and node certificates have full access,
 * because their holders can already back up and restore all data. Stateless.
 */
public final class EtcdCaller {
    private EtcdCaller() {}

    public static Caller of(X509Certificate certificate) {
        return LeafIdentity.of(certificate)
                .map(identity -> switch (identity.role()) {
                    case CLIENT -> new Caller.User(identity.name(), Long.MAX_VALUE);
                    case ADMIN, NODE -> Caller.HOST;
                    case METRICS -> Caller.NOBODY;
                })
                .orElse(Caller.NOBODY);
    }

    /** Returns whether the server must reject all calls with this certificate, even while authentication is off. */
    public static boolean isMetricsOnly(X509Certificate certificate) {
        return LeafIdentity.of(certificate)
                .filter(identity -> identity.role() == CertificateRole.METRICS)
                .isPresent();
    }
}
