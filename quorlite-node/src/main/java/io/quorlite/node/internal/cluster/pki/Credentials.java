package io.quorlite.node.internal.cluster.pki;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;

/** A private key and its certificate chain, with the leaf first and the CA last. Immutable. */
public record Credentials(PrivateKey key, List<X509Certificate> chain) {
    public Credentials {
        Objects.requireNonNull(key);
        chain = List.copyOf(chain);
        if (chain.isEmpty()) {
            throw new IllegalArgumentException("the certificate chain is empty");
        }
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** Returns a description that omits the private key. */
    @Override
    public String toString() {
        return "credentials of " + certificate().getSubjectX500Principal();
    }
}
