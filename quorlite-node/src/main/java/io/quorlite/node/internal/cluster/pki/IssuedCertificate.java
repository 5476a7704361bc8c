package io.quorlite.node.internal.cluster.pki;

import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemTxn;
import java.security.cert.X509Certificate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The description of an issued certificate. It is stored in the cluster metadata as {@code pki/cert/<serial>}, so that
 * the certificate can be listed and revoked.
 *
 * @param serial the serial number, in hexadecimal
 * @param role {@code node}, {@code client}, {@code admin} or {@code metrics}
 * @param memberId the member ID, as 16 hexadecimal digits; null unless the role is {@code node}
 * @param keptBy the hexadecimal ID of the member whose data directory stores the private key; null if unknown
 * @param issuer the public key hash of the issuing CA
 * @param external null unless {@code certs issue} created the certificate
 */
public record IssuedCertificate(
        String serial,
        String role,
        String name,
        @Nullable String memberId,
        @Nullable String keptBy,
        String issuer,
        long notBeforeSeconds,
        long notAfterSeconds,
        @Nullable External external) {
    static final String RECORDS = "pki/cert/";

    static IssuedCertificate of(X509Certificate certificate, LeafIdentity identity, SpkiPin issuer, long keptBy) {
        return new IssuedCertificate(
                DenyList.serial(certificate),
                identity.role().label(),
                identity.name(),
                identity.role() == CertificateRole.NODE ? LeafIdentity.hex(identity.memberId()) : null,
                keptBy == 0 ? null : LeafIdentity.hex(keptBy),
                issuer.toString(),
                certificate.getNotBefore().toInstant().getEpochSecond(),
                certificate.getNotAfter().toInstant().getEpochSecond(),
                null);
    }

    /**
     * The additional description of an {@linkplain ExternalCertificates external certificate}.
     *
     * @param location the host and directory that the certificate was written to
     * @param lifetimeSeconds the requested lifetime, which the CA's expiry may have shortened
     * @param replacedBy the serial number of the certificate that renewed this one, or null
     */
    public record External(
            String location, long lifetimeSeconds, @Nullable String replacedBy) {}

    IssuedCertificate with(External description) {
        return new IssuedCertificate(
                serial, role, name, memberId, keptBy, issuer, notBeforeSeconds, notAfterSeconds, description);
    }

    /** Returns this certificate without its tie to a member, whose removal would revoke it. */
    IssuedCertificate withoutKeeper() {
        return new IssuedCertificate(
                serial, role, name, memberId, null, issuer, notBeforeSeconds, notAfterSeconds, external);
    }

    IssuedCertificate replacedBy(String successor) {
        return external == null ? this : with(new External(external.location(), external.lifetimeSeconds(), successor));
    }

    public boolean isExpired(Instant now) {
        return now.getEpochSecond() > notAfterSeconds;
    }

    /**
     * Returns the change that stores this record in the cluster metadata. The change must be committed before the
     * certificate is used.
     */
    SystemTxn.Change recordChange() {
        return new SystemTxn.Change(RECORDS + serial, RecordJson.write(this));
    }
}
