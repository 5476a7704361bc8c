package io.quorlite.node.internal.cluster.pki;

import io.quorlite.common.internal.Pem;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster's CAs, with their encrypted private keys, and the list of issued certificates from the system
 * records, and issues certificates. Reads are local to this member and may be stale. Thread-safe.
 */
public final class CaRecords {
    static final String CA_RECORDS = "pki/ca/";

    private final SystemRecords records;

    public CaRecords(SystemRecords records) {
        this.records = records;
    }

    /** Whether a CA issues certificates or is only trusted. */
    enum State {
        /** The CA is trusted and issues certificates. Only one CA is in this state at a time. */
        SIGNS,
        /** The CA is trusted, but is not the signing CA: during a CA rotation, it is the next or the previous one. */
        BELIEVED
    }

    /**
     * A CA as stored in the cluster metadata under {@code pki/ca/<pin>}, where the pin is the hash of the CA's public
     * key.
     *
     * @param certificate the CA's certificate, in PEM
     * @param sealedKey the CA's private key, encrypted with a key-encryption key (see {@link EncryptedKey}), in Base64
     * @param shares that key-encryption key, encrypted separately for each member, by member ID; null except during a
     *     CA rotation
     */
    record CaRecord(
            String certificate,
            String sealedKey,
            State state,
            @Nullable Map<String, KeyShare> shares) {
        CaRecord in(State next) {
            return new CaRecord(certificate, sealedKey, next, shares);
        }

        CaRecord with(@Nullable Map<String, KeyShare> others) {
            return new CaRecord(certificate, sealedKey, state, others);
        }

        Map<String, KeyShare> sharesOrNone() {
            return shares == null ? Map.of() : shares;
        }

        boolean isDecryptableBy(KeyEncryptionKey kek) {
            try {
                var unused = decrypt(kek);
                return true;
            } catch (CertificateException e) {
                return false;
            }
        }

        ClusterCa decrypt(KeyEncryptionKey kek) throws CertificateException {
            X509Certificate own = parsed();
            try {
                byte[] key = EncryptedKey.decrypt(
                        kek, Bytes.wrap(Base64.getDecoder().decode(sealedKey)), purpose(SpkiPin.of(own)));
                return ClusterCa.of(own, Pem.privateKey(new String(key, StandardCharsets.UTF_8)));
            } catch (GeneralSecurityException e) {
                throw new CertificateException(
                        "cannot decrypt the CA private key with the key-encryption key in pki/kek", e);
            }
        }

        X509Certificate parsed() {
            try {
                return Pem.certificates(certificate).get(0);
            } catch (CertificateException e) {
                throw new IllegalArgumentException("a stored CA certificate is corrupt", e);
            }
        }
    }

    static CaRecord encrypted(ClusterCa ca, KeyEncryptionKey kek, State state) {
        Bytes key = EncryptedKey.encrypt(kek, Pem.of(ca.key()).getBytes(StandardCharsets.UTF_8), purpose(ca.pin()));
        return new CaRecord(
                Pem.of(List.of(ca.certificate())), Base64.getEncoder().encodeToString(key.unsafeArray()), state, null);
    }

    private static String purpose(SpkiPin pin) {
        return "authority key " + pin;
    }

    static String recordName(SpkiPin pin) {
        return CA_RECORDS + pin.hex();
    }

    /**
     * Returns the certificates of all trusted CAs, starting with the CA that signs certificates. The list is empty if
     * the CAs have not been replicated to this member yet.
     */
    public List<X509Certificate> trusted() {
        List<X509Certificate> trustedCas = new ArrayList<>();
        for (SystemRecord found : records.list(CA_RECORDS)) {
            CaRecord ca = RecordJson.read(found, CaRecord.class);
            trustedCas.add(ca.state() == State.SIGNS ? 0 : trustedCas.size(), ca.parsed());
        }
        return trustedCas;
    }

    /** Returns an opaque identifier for each trusted CA. */
    public Set<String> names() {
        return records.list(CA_RECORDS).stream().map(SystemRecord::name).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the public key hash (pin) of the CA that currently signs certificates, or empty if this member knows no
     * CA yet.
     */
    public Optional<SpkiPin> signingPin() {
        return signingRecord().map(ca -> SpkiPin.of(ca.parsed()));
    }

    private Optional<CaRecord> signingRecord() {
        return records.list(CA_RECORDS).stream()
                .map(found -> RecordJson.read(found, CaRecord.class))
                .filter(ca -> ca.state() == State.SIGNS)
                .findFirst();
    }

    /**
     * Returns the signing CA with its decrypted private key.
     *
     * @throws CertificateException if this member has no CA record yet, or {@code kek} does not decrypt the key
     */
    public ClusterCa signing(KeyEncryptionKey kek) throws CertificateException {
        return signingRecord()
                .orElseThrow(
                        () -> new CertificateException("the cluster's CA has not been replicated to this node yet"))
                .decrypt(kek);
    }

    /** Returns whether a signing CA exists and {@code kek} decrypts its private key. */
    boolean isDecryptableBy(KeyEncryptionKey kek) {
        try {
            var unused = signing(kek);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    /**
     * A newly issued certificate chain.
     *
     * @param remembered the change that records the certificate in the cluster metadata; the certificate may be used
     *     only after this change is committed
     */
    public record Issue(List<X509Certificate> chain, SystemTxn.Change remembered) {
        public Issue {
            chain = List.copyOf(chain);
        }
    }

    /**
     * Issues a certificate for {@code key} from the signing CA. The chain holds the new certificate, then the CA's.
     *
     * @param kek the key-encryption key that decrypts the CA's private key
     * @param keptBy the ID of the member whose data directory stores the new certificate's private key; revoking that
     *     member also revokes the certificate
     */
    public Issue issue(
            KeyEncryptionKey kek,
            PublicKey key,
            LeafIdentity identity,
            long keptBy,
            RenewalSettings settings,
            Instant now)
            throws CertificateException {
        return issue(signing(kek), key, identity, keptBy, settings, now);
    }

    /**
     * Returns the CA whose public key hash is {@code pin}, with its decrypted private key. Returns empty if there is no
     * such CA, or if none of the key-encryption keys in {@code keks} decrypts its private key.
     */
    Optional<ClusterCa> decryptCa(SpkiPin pin, List<KeyEncryptionKey> keks) throws CertificateException {
        CaRecord ca = records.get(recordName(pin))
                .map(found -> RecordJson.read(found, CaRecord.class))
                .orElse(null);
        for (KeyEncryptionKey kek : keks) {
            if (ca != null && ca.isDecryptableBy(kek)) {
                return Optional.of(ca.decrypt(kek));
            }
        }
        return Optional.empty();
    }

    static Issue issue(
            ClusterCa ca, PublicKey key, LeafIdentity identity, long keptBy, RenewalSettings settings, Instant now)
            throws CertificateException {
        X509Certificate certificate =
                LeafCertificates.issue(ca, key, identity, settings.hosts(), settings.lifetime(), now);
        return new Issue(
                List.of(certificate, ca.certificate()),
                IssuedCertificate.of(certificate, identity, ca.pin(), keptBy).recordChange());
    }

    /** Returns the ID of the member whose directory stores the certificate's private key, or empty if unknown. */
    public OptionalLong owningMember(X509Certificate certificate) {
        String keptBy = records.get(IssuedCertificate.RECORDS + DenyList.serial(certificate))
                .map(found -> RecordJson.read(found, IssuedCertificate.class).keptBy())
                .orElse(null);
        return keptBy == null ? OptionalLong.empty() : OptionalLong.of(Long.parseUnsignedLong(keptBy, 16));
    }

    /** Returns the {@link #issued} certificates that have not expired and whose CA is still trusted. */
    public List<IssuedCertificate> valid(Instant now) {
        Set<String> trustedCas =
                trusted().stream().map(ca -> SpkiPin.of(ca).toString()).collect(Collectors.toSet());
        return issued().stream()
                .filter(issued -> !issued.isExpired(now) && trustedCas.contains(issued.issuer()))
                .toList();
    }

    /** Returns all issued certificates that the cluster metadata still lists, ordered by serial number. */
    public List<IssuedCertificate> issued() {
        return records.list(IssuedCertificate.RECORDS).stream()
                .map(found -> RecordJson.read(found, IssuedCertificate.class))
                .toList();
    }
}
