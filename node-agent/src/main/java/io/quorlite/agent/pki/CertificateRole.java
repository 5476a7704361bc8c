package io.quorlite.agent.pki;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The role of a certificate's holder in the cluster, encoded in the certificate's OU and SAN URI. */
public enum CertificateRole {
    /** The certificate identifies a cluster member, and is accepted on every port. */
    NODE,
    /** The certificate identifies a client of the etcd API, such as kube-apiserver. */
    CLIENT,
    /** The certificate identifies an operator, and is accepted by the etcd API and the admin API. */
    ADMIN;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<CertificateRole> of(String word) {
        return Arrays.stream(values()).filter(role -> role.label().equals(word)).findFirst();
    }
}
