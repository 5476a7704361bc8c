package io.quorlite.agent.pki;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The role of a certificate's holder in the cluster, encoded in the certificate's OU and SAN URI. */
public enum CertificateRole {
    /** A cluster member, accepted on every port. */
    NODE,
    /** A client of the etcd API, such as kube-apiserver. */
    CLIENT,
    /** An operator, accepted by the etcd API and the admin port. */
    ADMIN;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<CertificateRole> of(String word) {
        return Arrays.stream(values()).filter(role -> role.label().equals(word)).findFirst();
    }
}
