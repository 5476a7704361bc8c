package io.quorlite.node.internal.cluster.pki;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import io.quorlite.common.internal.Pem;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.cluster.pki.CaRecords.CaRecord;
import io.quorlite.node.internal.cluster.pki.CaRecords.State;
import io.quorlite.node.internal.cluster.pki.CaRotation.Phase;
import io.quorlite.node.internal.cluster.pki.CaRotation.Rotation;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of a cluster's PKI that a restored cluster needs so that clients can keep their certificates: the trusted
 * CAs with their private keys, a CA rotation in progress, and the issued and revoked certificates of clients. It has
 * nothing about members, whose certificates stay tied to the old cluster's ID, and no key-encryption key. Immutable.
 *
 * <p>The exported bytes are JSON with <b>unencrypted</b> private keys. Store them only inside an encrypted backup.
 */
public final class ExportedCa {
    private static final int FORMAT = 1;
    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    /** A CA's certificate and private key, in PEM. */
    private record Authority(String certificate, String key, boolean signs) {}

    /** An issued certificate and, if it is revoked, its revocation. */
    private record Leaf(IssuedCertificate issued, Revocations.@Nullable Revoked revoked) {}

    /** The JSON document. Its field names are part of the backup format. */
    private record Document(
            int format,
            String clusterId,
            List<Authority> authorities,
            @Nullable Rotation rotation,
            List<Leaf> certificates) {}

    private final Document document;
    private final long clusterId;
    private final ClusterCa signing;
    private final List<ClusterCa> all;

    private ExportedCa(Document document, long clusterId, ClusterCa signing, List<ClusterCa> all) {
        this.document = document;
        this.clusterId = clusterId;
        this.signing = signing;
        this.all = all;
    }

    /**
     * Exports the CA from this member's replica of the cluster metadata, which may be stale. Uses no network, and
     * returns the same bytes on every member until a CA or a client's certificate changes.
     *
     * @throws CertificateException if this member cannot decrypt the private key of every trusted CA, as is the case
     *     for a moment after the start of a CA rotation
     */
    public static byte[] export(SystemRecords records, PkiDirectory directory, long clusterId)
            throws IOException, CertificateException {
        Map<String, SystemRecord> pki = new LinkedHashMap<>();
        records.list("pki/").forEach(found -> pki.put(found.name(), found)); // one read, so the parts are consistent
        List<KeyEncryptionKey> keks = directory.keyEncryptionKeys();
        List<Authority> authorities = new ArrayList<>();
        List<Leaf> certificates = new ArrayList<>();
        for (SystemRecord found : pki.values()) {
            if (found.name().startsWith(CaRecords.CA_RECORDS)) {
                authorities.add(decrypt(RecordJson.read(found, CaRecord.class), keks));
            } else if (found.name().startsWith(IssuedCertificate.RECORDS)) {
                IssuedCertificate issued = RecordJson.read(found, IssuedCertificate.class);
                SystemRecord revoked = pki.get(DenyList.RECORDS + issued.serial());
                if (InheritedClients.isInheritable(issued)) {
                    certificates.add(new Leaf(
                            issued, revoked == null ? null : RecordJson.read(revoked, Revocations.Revoked.class)));
                }
            }
        }
        if (authorities.stream().noneMatch(Authority::signs)) {
            throw new CertificateException("the cluster's CA has not been replicated to this node yet");
        }
        SystemRecord rotation = pki.get(CaRotation.RECORD);
        return GSON.toJson(new Document(
                        FORMAT,
                        LeafIdentity.hex(clusterId),
                        authorities,
                        rotation == null ? null : RecordJson.read(rotation, Rotation.class),
                        certificates))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static Authority decrypt(CaRecord ca, List<KeyEncryptionKey> keks) throws CertificateException {
        for (KeyEncryptionKey kek : keks) {
            if (ca.isDecryptableBy(kek)) {
                return new Authority(ca.certificate(), Pem.of(ca.decrypt(kek).key()), ca.state() == State.SIGNS);
            }
        }
        throw new CertificateException("this node cannot decrypt the private key of the CA " + SpkiPin.of(ca.parsed())
                + " with any key-encryption key in pki/");
    }

    /**
     * Parses exported bytes.
     *
     * @throws CertificateException if the bytes have another format, or the signing CA is not valid at {@code now}
     */
    public static ExportedCa parse(byte[] exported, Instant now) throws CertificateException {
        Document document;
        try {
            document = GSON.fromJson(new String(exported, StandardCharsets.UTF_8), Document.class);
        } catch (JsonParseException e) {
            throw new CertificateException(
                    "its description is malformed"); // omit the cause, whose message could quote a private key
        }
        if (document == null || document.format() != FORMAT) {
            throw new CertificateException("it has a format that this release cannot read");
        }
        ClusterCa signing = null;
        List<ClusterCa> all = new ArrayList<>();
        for (Authority authority : document.authorities()) {
            if (authority.signs()) {
                signing = ClusterCa.load(authority.certificate(), authority.key(), now);
                all.add(signing);
            } else {
                all.add(ClusterCa.of(
                        Pem.certificates(authority.certificate()).get(0), Pem.privateKey(authority.key())));
            }
        }
        if (signing == null) {
            throw new CertificateException("it has no signing CA");
        }
        return new ExportedCa(document, Long.parseUnsignedLong(document.clusterId(), 16), signing, all);
    }

    /**
     * Returns this CA with the revocations in {@code records}, which may be any cluster's, because serial numbers are
     * unique. That includes certificates that are newer than the export, which their holder's grant would admit.
     */
    public ExportedCa withRevocations(List<SystemRecord> records) {
        Map<String, Leaf> leaves = new LinkedHashMap<>();
        document.certificates().forEach(leaf -> leaves.put(leaf.issued().serial(), leaf));
        Map<String, SystemRecord> byName = records.stream().collect(Collectors.toMap(SystemRecord::name, one -> one));
        for (SystemRecord found : records) {
            if (found.name().startsWith(IssuedCertificate.RECORDS)) {
                IssuedCertificate issued = RecordJson.read(found, IssuedCertificate.class);
                SystemRecord revoked = byName.get(DenyList.RECORDS + issued.serial());
                if (revoked != null && InheritedClients.isInheritable(issued)) {
                    leaves.put(issued.serial(), new Leaf(issued, RecordJson.read(revoked, Revocations.Revoked.class)));
                }
            }
        }
        Document merged = new Document(
                FORMAT,
                document.clusterId(),
                document.authorities(),
                document.rotation(),
                List.copyOf(leaves.values()));
        return new ExportedCa(merged, clusterId, signing, all);
    }

    /** Returns whether a later state of the same cluster has stopped trusting the signing CA. */
    public boolean isRetiredIn(List<SystemRecord> records) {
        List<String> trusted = records.stream()
                .map(SystemRecord::name)
                .filter(name -> name.startsWith(CaRecords.CA_RECORDS))
                .toList();
        return !trusted.isEmpty() && !trusted.contains(CaRecords.recordName(pin()));
    }

    /** Returns the sorted names of the holders of unrevoked certificates. */
    public List<String> holders() {
        return document.certificates().stream()
                .filter(leaf -> leaf.revoked() == null)
                .map(leaf -> leaf.issued().name())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the public key hash of the CA that signs certificates. */
    public SpkiPin pin() {
        return signing.pin();
    }

    public boolean isRotating() {
        return document.rotation() != null;
    }

    /** Returns the system records of the restored cluster by name, with the private keys encrypted with {@code kek}. */
    Map<String, Object> records(KeyEncryptionKey kek, Instant now) {
        Map<String, Object> records = new LinkedHashMap<>();
        Rotation rotation = document.rotation();
        List<IssuedCertificate> unrevoked = new ArrayList<>();
        for (Leaf leaf : document.certificates()) {
            IssuedCertificate issued = leaf.issued();
            records.put(IssuedCertificate.RECORDS + issued.serial(), issued);
            if (leaf.revoked() != null) {
                records.put(DenyList.RECORDS + issued.serial(), leaf.revoked());
            } else {
                unrevoked.add(issued);
            }
        }
        InheritedClients.grants(
                        clusterId,
                        unrevoked,
                        all.stream().map(ClusterCa::certificate).toList(),
                        rotation == null ? pin() : SpkiPin.parse(rotation.to()),
                        now)
                .forEach(grant -> records.put(IssuedCertificate.RECORDS + grant.serial(), grant));
        for (ClusterCa ca : all) {
            State state = ca.pin().equals(pin()) ? State.SIGNS : State.BELIEVED;
            records.put(CaRecords.recordName(ca.pin()), CaRecords.encrypted(ca, kek, state));
        }
        if (rotation != null) {
            records.put(CaRotation.RECORD, resumed(rotation, now.getEpochSecond()));
        }
        return records;
    }

    /**
     * Restarts a rotation's grace period. If the period had run out during the outage, the restored cluster would drop
     * the old CA at once, and lock out the clients that have not received new certificates yet.
     */
    private static Rotation resumed(Rotation rotation, long nowSeconds) {
        if (rotation.phase() != Phase.BELIEVE) {
            return rotation;
        }
        long graceSeconds = Math.max(0, rotation.dropAfter() - rotation.startedAt());
        return new Rotation(
                rotation.phase(),
                rotation.from(),
                rotation.to(),
                nowSeconds,
                nowSeconds + graceSeconds,
                rotation.undone(),
                rotation.trusted());
    }

    @Override
    public String toString() {
        return "exported CA " + pin();
    }
}
