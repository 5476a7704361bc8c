package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The revocation list: certificates and members that are no longer trusted even though their certificates have not
 * expired. It is empty until {@link #follow} is called, and then mirrors the revocations in the cluster metadata.
 * Thread-safe; lookups take no lock.
 */
public final class DenyList {
    /**
     * The name prefix under which the cluster metadata stores revocations. The prefix is followed by a certificate's
     * hexadecimal serial number, or by {@link #MEMBER} and a member ID.
     */
    static final String RECORDS = "pki/revoked/";

    static final String MEMBER = "member-";

    private volatile Set<String> denied = Set.of();

    /** Loads the revocation list from the system records, and reloads it whenever they change. */
    public void follow(SystemRecords records) {
        records.listen(() -> read(records));
        read(records);
    }

    private void read(SystemRecords records) {
        denied = records.list(RECORDS).stream()
                .map(record -> record.name().substring(RECORDS.length()))
                .collect(Collectors.toUnmodifiableSet());
    }

    public boolean denies(X509Certificate certificate) {
        return denied.contains(serial(certificate));
    }

    /**
     * Returns whether the member itself is revoked. Every certificate with its member ID is then rejected, because
     * members hold the CA's key and could have issued themselves more certificates.
     */
    public boolean denies(long memberId) {
        return denied.contains(MEMBER + LeafIdentity.hex(memberId));
    }

    /** Returns whether the certificate, or the member that it identifies, is revoked. */
    boolean denies(X509Certificate certificate, LeafIdentity holder) {
        return denies(certificate) || holder.role() == CertificateRole.NODE && denies(holder.memberId());
    }

    static String serial(X509Certificate certificate) {
        return serial(certificate.getSerialNumber());
    }

    static String serial(BigInteger serial) {
        return serial.toString(16);
    }
}
