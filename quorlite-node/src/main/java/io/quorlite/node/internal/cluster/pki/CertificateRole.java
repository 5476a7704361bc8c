package io.quorlite.node.internal.cluster.pki;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.server.internal.access.CallerRole;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The role of a certificate's holder in the cluster, encoded in the certificate's OU and SAN URI. */
public enum CertificateRole {
    /** The certificate identifies a cluster member, and is accepted on every port. */
    NODE,
    /** The certificate identifies a client of keys and SQL, such as kube-apiserver. */
    CLIENT,
    /** The certificate identifies an operator, and is accepted by the etcd API and the admin API. */
    ADMIN,
    /** The certificate identifies a monitoring system, and may read only metrics and health checks. */
    METRICS;

    /** The roles of the certificates in a node's {@code pki/} directory. */
    static final List<CertificateRole> ON_NODE = List.of(NODE, CLIENT, ADMIN);

    /** Returns the holder's role in the access table. */
    public CallerRole callerRole() {
        return switch (this) {
            case NODE -> CallerRole.NODE;
            case CLIENT -> CallerRole.CLIENT;
            case ADMIN -> CallerRole.ADMIN;
            case METRICS -> CallerRole.METRICS;
        };
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses the role of a certificate that {@code certs issue} may create.
     *
     * @param source the option or field that supplied the role, for the error message
     */
    public static CertificateRole ofExternal(String source, String word) {
        return of(word).filter(role -> role != NODE)
                .orElseThrow(() -> new AgentException(
                        ErrorKind.USAGE, source + " must be client, metrics or admin, not '" + word + "'"));
    }

    static Optional<CertificateRole> of(String word) {
        return Arrays.stream(values()).filter(role -> role.label().equals(word)).findFirst();
    }
}
