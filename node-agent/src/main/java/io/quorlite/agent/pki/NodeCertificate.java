package io.quorlite.agent.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.system.SystemTxn;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A member's current certificate and trusted CAs, published in the record {@code pki/node/<member id>}. The member
 * itself updates the record whenever they change.
 *
 * @param issuer the pin of the CA that signed the member's certificate
 * @param believed the pins of the CAs that the member trusts
 * @param notBeforeSeconds 0 in records written by older versions
 * @param key the certificate's public key in Base64, used to encrypt secrets for this member; null if written by a
 *     version without {@link KeyShare}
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

    static NodeCertificate of(LeafIdentity self, ReloadingIdentity identity, Credentials shown) {
        List<X509Certificate> chain = shown.chain();
        return new NodeCertificate(
                LeafIdentity.hex(self.memberId()),
                self.name(),
                DenyList.serial(shown.certificate()),
                shown.certificate().getNotAfter().toInstant().getEpochSecond(),
                SpkiPin.of(chain.get(chain.size() - 1)).toString(),
                identity.trustedCas().stream()
                        .map(authority -> SpkiPin.of(authority).toString())
                        .sorted()
                        .toList(),
                shown.certificate().getNotBefore().toInstant().getEpochSecond(),
                Base64.getEncoder()
                        .encodeToString(shown.certificate().getPublicKey().getEncoded()));
    }

    /**
     * Returns a copy that lists only the CAs in {@code pins}, whose private keys the member can decrypt. A CA must not
     * start signing before every member can decrypt its key.
     */
    NodeCertificate limitedToCas(Set<String> pins) {
        List<String> ready = believed.stream().filter(pins::contains).toList();
        return new NodeCertificate(memberId, name, serial, notAfterSeconds, issuer, ready, notBeforeSeconds, key);
    }

    /** Returns the member's record exactly as stored, without filling in a missing start time. */
    static Optional<NodeCertificate> find(SystemRecords records, long memberId) {
        return records.get(RECORDS + LeafIdentity.hex(memberId))
                .map(found -> PkiRecordJson.read(found, NodeCertificate.class));
    }

    /** Returns the records of all members that have published one, including members that have since left. */
    public static List<NodeCertificate> all(SystemRecords records) {
        return records.list(RECORDS).stream()
                .map(found -> PkiRecordJson.read(found, NodeCertificate.class).withStart(records))
                .toList();
    }

    /**
     * Fills in a missing start time from the issued-certificate record. Without that record, assumes the latest
     * possible start, which is the expiry time.
     */
    private NodeCertificate withStart(SystemRecords records) {
        if (notBeforeSeconds != 0) {
            return this;
        }
        long start = records.get(IssuedCertificate.RECORDS + serial)
                .map(found -> PkiRecordJson.read(found, IssuedCertificate.class).notBeforeSeconds())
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
        return new SystemTxn.Change(RECORDS + memberId, PkiRecordJson.write(this));
    }
}
