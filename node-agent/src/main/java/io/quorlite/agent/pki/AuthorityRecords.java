package io.quorlite.agent.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.mvcc.Bytes;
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
 * What the cluster keeps of certificates in its records: its authorities with their sealed keys, what they issued, and
 * what was revoked. Reads are this member's and may lag. Thread-safe.
 */
public final class AuthorityRecords {
    static final String AUTHORITIES = "pki/ca/";

    private final SystemRecords records;

    public AuthorityRecords(SystemRecords records) {
        this.records = records;
    }

    /** What an authority is good for. */
    enum State {
        /** Believed, and signs. One authority at a time. */
        SIGNS,
        /** Believed: it is to sign next, or has signed before. */
        BELIEVED
    }

    /**
     * An authority; the record {@code pki/ca/<pin>}.
     *
     * @param certificate PEM
     * @param sealedKey Base64 of what {@link SealedKey} made
     * @param shares of the key that opens it, by member id; null but while authorities are being exchanged
     */
    record Authority(
            String certificate,
            String sealedKey,
            State state,
            @Nullable Map<String, KeyShare> shares) {
        Authority in(State next) {
            return new Authority(certificate, sealedKey, next, shares);
        }

        Authority with(@Nullable Map<String, KeyShare> others) {
            return new Authority(certificate, sealedKey, state, others);
        }

        Map<String, KeyShare> sharesOrNone() {
            return shares == null ? Map.of() : shares;
        }

        boolean isOpenedBy(KeyEncryptionKey kek) {
            try {
                var unused = open(kek);
                return true;
            } catch (CertificateException e) {
                return false;
            }
        }

        ClusterAuthority open(KeyEncryptionKey kek) throws CertificateException {
            X509Certificate own = parsed();
            try {
                byte[] key = SealedKey.open(
                        kek, Bytes.wrap(Base64.getDecoder().decode(sealedKey)), purpose(SpkiPin.of(own)));
                return ClusterAuthority.of(own, Pem.privateKey(new String(key, StandardCharsets.UTF_8)));
            } catch (GeneralSecurityException e) {
                throw new CertificateException("the key in pki/kek does not open the authority's key", e);
            }
        }

        X509Certificate parsed() {
            try {
                return Pem.certificates(certificate).get(0);
            } catch (CertificateException e) {
                throw new IllegalArgumentException("the record of an authority is damaged", e);
            }
        }
    }

    static Authority sealed(ClusterAuthority authority, KeyEncryptionKey kek, State state) {
        Bytes key =
                SealedKey.seal(kek, Pem.of(authority.key()).getBytes(StandardCharsets.UTF_8), purpose(authority.pin()));
        return new Authority(
                Pem.of(List.of(authority.certificate())),
                Base64.getEncoder().encodeToString(key.unsafeArray()),
                state,
                null);
    }

    private static String purpose(SpkiPin pin) {
        return "authority key " + pin;
    }

    static String recordName(SpkiPin pin) {
        return AUTHORITIES + pin.hex();
    }

    /** Everybody believed, the one that signs first; empty where nothing has come here yet. */
    public List<X509Certificate> believed() {
        List<X509Certificate> believed = new ArrayList<>();
        for (SystemRecord found : records.list(AUTHORITIES)) {
            Authority authority = RecordJson.read(found, Authority.class);
            believed.add(authority.state() == State.SIGNS ? 0 : believed.size(), authority.parsed());
        }
        return believed;
    }

    /** What tells the authorities that are believed apart, in no certain form. */
    public Set<String> names() {
        return records.list(AUTHORITIES).stream().map(SystemRecord::name).collect(Collectors.toUnmodifiableSet());
    }

    /** The pin of the authority that signs now. */
    public Optional<SpkiPin> signingPin() {
        return signingRecord().map(authority -> SpkiPin.of(authority.parsed()));
    }

    private Optional<Authority> signingRecord() {
        return records.list(AUTHORITIES).stream()
                .map(found -> RecordJson.read(found, Authority.class))
                .filter(authority -> authority.state() == State.SIGNS)
                .findFirst();
    }

    /**
     * The authority that signs, with its key.
     *
     * @throws CertificateException if there is none here yet, or {@code kek} does not open its key
     */
    public ClusterAuthority signing(KeyEncryptionKey kek) throws CertificateException {
        return signingRecord()
                .orElseThrow(
                        () -> new CertificateException("this member has not learnt of the cluster's authority yet"))
                .open(kek);
    }

    /** Whether there is an authority that signs, and {@code kek} opens its key. */
    boolean isOpenedBy(KeyEncryptionKey kek) {
        try {
            var unused = signing(kek);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    /** A certificate that is good once {@code remembered} was committed. */
    public record Issue(List<X509Certificate> chain, SystemTxn.Change remembered) {
        public Issue {
            chain = List.copyOf(chain);
        }
    }

    /**
     * Signs a certificate for the holder of {@code key}; the authority's own follows it in the chain.
     *
     * @param keptBy the member in whose directory the key lies, so that it is revoked with that member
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

    /** Returns the CA {@code pin} with its private key; empty if it is not recorded or none of {@code keks} decrypts its key. */
    Optional<ClusterAuthority> open(SpkiPin pin, List<KeyEncryptionKey> keks) throws CertificateException {
        Authority authority = records.get(recordName(pin))
                .map(found -> RecordJson.read(found, Authority.class))
                .orElse(null);
        for (KeyEncryptionKey kek : keks) {
            if (authority != null && authority.isOpenedBy(kek)) {
                return Optional.of(authority.open(kek));
            }
        }
        return Optional.empty();
    }

    static Issue issue(
            ClusterAuthority authority,
            PublicKey key,
            LeafIdentity identity,
            long keptBy,
            RenewalSettings settings,
            Instant now)
            throws CertificateException {
        X509Certificate certificate =
                LeafCertificates.issue(authority, key, identity, settings.hosts(), settings.lifetime(), now);
        return new Issue(
                List.of(certificate, authority.certificate()),
                IssuedCertificate.of(certificate, identity, authority.pin(), keptBy)
                        .remembered());
    }

    /** The member in whose directory the key of a certificate lies; empty where that is not known. */
    public OptionalLong keeperOf(X509Certificate certificate) {
        String keptBy = records.get(IssuedCertificate.RECORDS + DenyList.serial(certificate))
                .map(found -> RecordJson.read(found, IssuedCertificate.class).keptBy())
                .orElse(null);
        return keptBy == null ? OptionalLong.empty() : OptionalLong.of(Long.parseUnsignedLong(keptBy, 16));
    }

    /** Of {@link #issued} what has not ended, by its date or with its authority. */
    public List<IssuedCertificate> standing(Instant now) {
        Set<String> believed = believed().stream()
                .map(authority -> SpkiPin.of(authority).toString())
                .collect(Collectors.toSet());
        return issued().stream()
                .filter(issued -> !issued.isOver(now) && believed.contains(issued.issuer()))
                .toList();
    }

    /** What was issued and is not forgotten yet, by serial number. */
    public List<IssuedCertificate> issued() {
        return records.list(IssuedCertificate.RECORDS).stream()
                .map(found -> RecordJson.read(found, IssuedCertificate.class))
                .toList();
    }
}
