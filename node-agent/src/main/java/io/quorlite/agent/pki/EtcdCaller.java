package io.quorlite.agent.pki;

import io.quorlite.auth.Caller;
import java.security.cert.X509Certificate;

/**
 * Maps a client certificate to a caller for etcd authorization. A client certificate authenticates the user with its
 * name. Admin and node certificates have full access, because their holders can already back up and restore all data.
 * Stateless.
 */
public final class EtcdCaller {
    private EtcdCaller() {}

    public static Caller of(X509Certificate certificate) {
        return LeafIdentity.of(certificate)
                .map(identity -> identity.role() == CertificateRole.CLIENT
                        ? new Caller.User(identity.name(), Long.MAX_VALUE)
                        : Caller.HOST)
                .orElse(Caller.NOBODY);
    }
}
