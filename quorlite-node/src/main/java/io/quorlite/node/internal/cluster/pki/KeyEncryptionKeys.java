package io.quorlite.node.internal.cluster.pki;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.cluster.pki.CaRecords.CaRecord;
import io.quorlite.node.internal.cluster.pki.CaRecords.State;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.system.SystemTxn.Condition;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Manages one member's key-encryption keys, which decrypt the CAs' private keys. Each CA has its own key-encryption
 * key, so a member that was removed before a CA was created cannot decrypt that CA's private key. During a CA rotation,
 * the cluster metadata holds a copy of the key encrypted for each member (a {@link KeyShare}). Each member stores the
 * keys in its {@code pki/} directory before it reports that it trusts the new CA.
 *
 * <p>Thread-safe except for {@link #storeKeys}, which only the thread that manages that directory's certificates may
 * call.
 */
public final class KeyEncryptionKeys {
    private final PkiDirectory directory;
    private final SystemRecords records;

    public KeyEncryptionKeys(PkiDirectory directory, SystemRecords records) {
        this.directory = directory;
        this.records = records;
    }

    /**
     * Returns the key-encryption key of the current signing CA.
     *
     * @throws CertificateException if this member does not have that key
     */
    public KeyEncryptionKey signing() throws IOException, CertificateException {
        for (SystemRecord found : records.list(CaRecords.CA_RECORDS)) {
            CaRecord ca = RecordJson.read(found, CaRecord.class);
            if (ca.state() == State.SIGNS) {
                return find(ca).orElseThrow(() -> new CertificateException(
                        "cannot decrypt the CA private key with any key-encryption key in pki/kek"));
            }
        }
        throw new CertificateException("the cluster's CA has not been replicated to this node yet");
    }

    /**
     * Writes the key-encryption keys of all the cluster's CAs to this member's {@code pki/} directory; the signing CA's
     * key goes to the file {@code kek}. A key file is deleted only once it is no longer needed, so a crash during this
     * method loses no key.
     *
     * @return the public key hashes of the CAs whose private keys this member can decrypt
     */
    Set<String> storeKeys() throws IOException {
        Set<String> decryptable = new HashSet<>();
        List<SystemRecord> all = records.list(CaRecords.CA_RECORDS);
        KeyEncryptionKey signing = null;
        for (SystemRecord each : all) {
            CaRecord ca = RecordJson.read(each, CaRecord.class);
            Optional<KeyEncryptionKey> found = find(ca);
            KeyEncryptionKey key = (found.isPresent() ? found : fromShare(ca)).orElse(null);
            if (key == null) {
                continue;
            }
            SpkiPin pin = SpkiPin.of(ca.parsed());
            decryptable.add(pin.toString());
            signing = ca.state() == State.SIGNS ? key : signing;
            if (all.size() > 1) {
                directory.store(pin, key);
            }
        }
        if (signing != null) {
            directory.store(signing);
            if (all.size() == 1) {
                directory.deleteRotationKeys();
            }
        }
        return decryptable;
    }

    private Optional<KeyEncryptionKey> find(CaRecord ca) throws IOException {
        for (KeyEncryptionKey key : directory.keyEncryptionKeys()) {
            if (ca.isDecryptableBy(key)) {
                return Optional.of(key);
            }
        }
        return Optional.empty();
    }

    private Optional<KeyEncryptionKey> fromShare(CaRecord ca) throws IOException {
        Credentials node = directory.credentials(CertificateRole.NODE).orElse(null);
        if (node != null) {
            for (KeyShare share : ca.sharesOrNone().values()) {
                if (share.isFor(node.certificate().getPublicKey())) {
                    return decrypt(share, node).filter(ca::isDecryptableBy);
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<KeyEncryptionKey> decrypt(KeyShare share, Credentials node) {
        try {
            return Optional.of(share.decrypt(node.key()));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * The key-encryption key for a new CA, and a copy of it encrypted for each member.
     *
     * @param shares the encrypted copies by member ID; null if some member's version does not support them, in which
     *     case {@code key} is the existing key that all members have
     */
    record Next(KeyEncryptionKey key, @Nullable Map<String, KeyShare> shares) {}

    Next next(Set<Long> members) throws IOException, CertificateException {
        KeyEncryptionKey made = KeyEncryptionKey.generate();
        Map<String, KeyShare> shares = shares(made, members, Map.of());
        return shares.size() == members.size() ? new Next(made, shares) : new Next(signing(), null);
    }

    /**
     * During a CA rotation, encrypts each CA's key-encryption key for the members that lack a usable copy (a
     * {@link KeyShare}). A member lacks one if it has joined or renewed its certificate since the rotation started.
     * Blocks until the new copies are committed.
     */
    void share(Set<Long> members) throws IOException {
        List<SystemRecord> all = records.list(CaRecords.CA_RECORDS);
        List<Condition> conditions = new ArrayList<>();
        List<Change> changes = new ArrayList<>();
        for (SystemRecord found : all) {
            CaRecord ca = RecordJson.read(found, CaRecord.class);
            KeyEncryptionKey key = find(ca).orElse(null);
            if (key == null || all.size() == 1) {
                continue;
            }
            Map<String, KeyShare> shares = shares(key, members, ca.sharesOrNone());
            if (!shares.equals(ca.sharesOrNone())) {
                conditions.add(new Condition(found.name(), found.version()));
                changes.add(new Change(found.name(), RecordJson.write(ca.with(shares))));
            }
        }
        if (!changes.isEmpty()) {
            DatastoreWaits.awaitOrThrowIo(
                    records.commit(new SystemTxn(conditions, changes)),
                    "distributing the CAs' key-encryption keys to the members");
        }
    }

    /**
     * Encrypts {@code key} for each of {@code members} that has published its public key, and returns the results by
     * member ID. Reuses an entry of {@code known} if the member's public key is unchanged.
     */
    private Map<String, KeyShare> shares(KeyEncryptionKey key, Set<Long> members, Map<String, KeyShare> known) {
        Map<String, KeyShare> shares = new HashMap<>();
        for (long member : members) {
            String publishedKey = NodeCertificate.find(records, member)
                    .map(NodeCertificate::key)
                    .orElse(null);
            if (publishedKey != null) {
                String name = LeafIdentity.hex(member);
                try {
                    PublicKey holder = KeyShare.publicKey(Base64.getDecoder().decode(publishedKey));
                    KeyShare before = known.get(name);
                    shares.put(name, before != null && before.isFor(holder) ? before : KeyShare.of(key, holder));
                } catch (GeneralSecurityException e) {
                    throw new IllegalArgumentException(
                            "the public key that member " + name + " published is corrupt", e);
                }
            }
        }
        return shares;
    }
}
