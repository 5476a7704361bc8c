package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.server.internal.access.CallerRole;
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

    /** Returns the certificate's role in the access table. */
    public static CallerRole roleOf(X509Certificate certificate) {
        return LeafIdentity.of(certificate)
                .map(identity -> identity.role().callerRole())
                .orElse(CallerRole.ANONYMOUS);
    }
}
