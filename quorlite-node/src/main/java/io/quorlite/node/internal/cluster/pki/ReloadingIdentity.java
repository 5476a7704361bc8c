package io.quorlite.node.internal.cluster.pki;

import io.quorlite.tls.TlsIdentity;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A node's TLS credentials and trusted CAs, both replaceable at any time. Established connections are unaffected; the
 * next handshake uses the new values. Every handshake fails until they are first set. Thread-safe.
 */
public final class ReloadingIdentity {
    private final ReloadingKeys keys = new ReloadingKeys();
    private final ReloadingTrust trust;
    private final ReloadingTrust peerTrust;
    private final TlsIdentity tls;
    private final TlsIdentity peerTls;
    private final Set<X509Certificate> everTrusted = ConcurrentHashMap.newKeySet();

    public ReloadingIdentity(InstantSource clock) {
        this.trust = new ReloadingTrust(clock, true);
        this.peerTrust = new ReloadingTrust(clock, false);
        this.tls = new TlsIdentity(keys, trust);
        this.peerTls = new TlsIdentity(keys, peerTrust);
    }

    /** Returns the TLS identity for the etcd and admin ports. The same object remains valid after a reload. */
    public TlsIdentity tls() {
        return tls;
    }

    /**
     * Returns the TLS identity for the peer port. It ignores validity dates, which {@link PeerIdentityCheck} checks
     * instead.
     */
    public TlsIdentity peerTls() {
        return peerTls;
    }

    public void setCredentials(Credentials credentials) {
        keys.setCredentials(credentials);
    }

    public void setTrustedCas(List<X509Certificate> trustedCas) {
        trust.setTrustedCas(trustedCas);
        peerTrust.setTrustedCas(trustedCas);
        everTrusted.addAll(trustedCas);
    }

    public Optional<Credentials> credentials() {
        return keys.credentials();
    }

    public List<X509Certificate> trustedCas() {
        return trust.trustedCas();
    }

    /** Returns every CA that may have verified an open connection. */
    Set<X509Certificate> everTrustedCas() {
        return Collections.unmodifiableSet(everTrusted);
    }
}
