package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemTxn;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A description of a member's current certificate and trusted CAs. The member publishes it in the cluster metadata as
 * {@code pki/node/<member id>}, and updates it whenever the certificate or the CAs change.
 *
 * @param issuer the public key hash of the CA that signed the member's certificate
 * @param believed the public key hashes of the CAs that the member trusts
 * @param notBeforeSeconds the start of the certificate's validity, in seconds since the epoch; 0 if an older version
 *     wrote the record
 * @param key the certificate's public key in Base64, used to encrypt secrets for this member; null if a version without
 *     {@link KeyShare} wrote the record
 */
public record NodeCertificate(
        String memberId,
        String name,
        String serial,
        long notAfterSeconds,
        String issuer,
        List<String> believed,
        long notBeforeSeconds,
        @Nullable String key) {
    static final String RECORDS = "pki/node/";

    public NodeCertificate {
        believed = List.copyOf(believed);
    }

    static NodeCertificate of(LeafIdentity self, ReloadingIdentity identity, Credentials credentials) {
        List<X509Certificate> chain = credentials.chain();
        return new NodeCertificate(
                LeafIdentity.hex(self.memberId()),
                self.name(),
                DenyList.serial(credentials.certificate()),
                credentials.certificate().getNotAfter().toInstant().getEpochSecond(),
                SpkiPin.of(chain.get(chain.size() - 1)).toString(),
                identity.trustedCas().stream()
                        .map(ca -> SpkiPin.of(ca).toString())
                        .sorted()
                        .toList(),
                credentials.certificate().getNotBefore().toInstant().getEpochSecond(),
                Base64.getEncoder()
                        .encodeToString(credentials.certificate().getPublicKey().getEncoded()));
    }

    /**
     * Returns a copy whose list of trusted CAs is limited to {@code pins}, the public key hashes of the CAs whose
     * private keys this member can decrypt. A CA rotation waits until every member lists the new CA. Limiting the list
     * thus keeps that CA from signing before every member can decrypt its key.
     */
    NodeCertificate limitedToCas(Set<String> pins) {
        List<String> ready = believed.stream().filter(pins::contains).toList();
        return new NodeCertificate(memberId, name, serial, notAfterSeconds, issuer, ready, notBeforeSeconds, key);
    }

    /**
     * Returns the certificate description that the member has published, or empty if there is none. Unlike
     * {@link #all}, it leaves {@code notBeforeSeconds} at 0 if an older version wrote the record.
     */
    static Optional<NodeCertificate> find(SystemRecords records, long memberId) {
        return records.get(RECORDS + LeafIdentity.hex(memberId))
                .map(found -> RecordJson.read(found, NodeCertificate.class));
    }

    /**
     * Returns the certificate descriptions that members have published, including those of members that have since left
     * the cluster.
     */
    public static List<NodeCertificate> all(SystemRecords records) {
        return records.list(RECORDS).stream()
                .map(found -> RecordJson.read(found, NodeCertificate.class).withStart(records))
                .toList();
    }

    /**
     * Returns this record with {@code notBeforeSeconds} filled in, if an older version omitted that field. The value
     * comes from the certificate's {@link IssuedCertificate} record. Without such a record, the certificate's expiry
     * time is used, as the latest possible start of validity.
     */
    private NodeCertificate withStart(SystemRecords records) {
        if (notBeforeSeconds != 0) {
            return this;
        }
        long start = records.get(IssuedCertificate.RECORDS + serial)
                .map(found -> RecordJson.read(found, IssuedCertificate.class).notBeforeSeconds())
                .orElse(notAfterSeconds);
        return new NodeCertificate(memberId, name, serial, notAfterSeconds, issuer, believed, start, key);
    }

    /** Returns whether this certificate was issued after {@code other}, a certificate presented by the same member. */
    boolean isLaterThan(X509Certificate other) {
        return !serial.equals(DenyList.serial(other))
                && notBeforeSeconds > other.getNotBefore().toInstant().getEpochSecond();
    }

    Instant notBefore() {
        return Instant.ofEpochSecond(notBeforeSeconds);
    }

    SystemTxn.Change recordChange() {
        return new SystemTxn.Change(RECORDS + memberId, RecordJson.write(this));
    }
}
