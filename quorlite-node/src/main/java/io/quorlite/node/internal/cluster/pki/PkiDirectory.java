package io.quorlite.node.internal.cluster.pki;

import io.quorlite.common.internal.Pem;
import io.quorlite.internal.storage.files.DurableFile;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A node's certificate and key files, which other programs also read:
 *
 * <pre>
 * ca.crt                  the trusted CAs: one, or two during a rotation
 * node.crt    node.key    this node's certificate, followed by its CA's certificate
 * client.crt  client.key  for clients of the etcd API, such as kube-apiserver
 * admin.crt   admin.key   for operators
 * kek         kek.spare   the key-encryption key for the CA's private key, twice
 * kek-*                   the key-encryption key of each CA during a rotation
 * join.key                a joining node's key, until the node is a member
 * rejoin.token            a rejoining node's used token, until its join is complete
 * former-cluster          the old cluster's ID, from a forced recovery until the next start
 * </pre>
 *
 * Private keys and {@code kek} are readable only by their owner. Every file is replaced atomically and durably.
 * Replacing a key and its certificate takes three steps: write the key to {@code <name>.key.next}, replace the
 * certificate (the commit point), and rename the key. {@link #credentials} completes or rolls back a replacement that a
 * crash interrupted. Not thread-safe.
 */
public final class PkiDirectory {
    private static final String CA_FILE = "ca.crt";
    private static final String KEK = "kek";
    private static final String SPARE_KEK = "kek.spare";
    private static final String ROTATION_KEK_PREFIX = "kek-";
    private static final String JOIN_KEY = "join.key";
    private static final String FORMER_CLUSTER = "former-cluster";

    private final Path directory;

    public PkiDirectory(Path directory) {
        this.directory = directory;
    }

    public Path path() {
        return directory;
    }

    /**
     * Returns the path of the certificate for {@code role}. Its key has the same path with {@code .key} in place of
     * {@code .crt}.
     */
    public Path certificatePath(CertificateRole role) {
        return directory.resolve(role.label() + ".crt");
    }

    /** Returns whether the directory contains a node certificate and the CA file. */
    public boolean hasNode() {
        return Files.exists(certificatePath(CertificateRole.NODE)) && Files.exists(directory.resolve(CA_FILE));
    }

    /** Returns the trusted CAs, or an empty list if the directory has none yet. */
    public List<X509Certificate> trustedCas() throws IOException {
        Path file = directory.resolve(CA_FILE);
        if (!Files.exists(file)) {
            return List.of();
        }
        try {
            return Pem.certificates(Files.readString(file));
        } catch (CertificateException | CharacterCodingException e) {
            throw new IOException(file + " contains no readable certificates", e);
        }
    }

    public void storeTrustedCas(List<X509Certificate> trustedCas) throws IOException {
        write(CA_FILE, Pem.of(trustedCas), DurableFile.READABLE);
    }

    /**
     * Returns the private key and certificate chain for {@code role}, or empty if there is no certificate.
     *
     * @throws IOException if the files cannot be read or the key does not match the certificate
     */
    public Optional<Credentials> credentials(CertificateRole role) throws IOException {
        Path file = certificatePath(role);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            List<X509Certificate> chain = Pem.certificates(Files.readString(file));
            if (chain.size() > 1) {
                chain.get(0).verify(chain.get(1).getPublicKey());
            }
            return Optional.of(new Credentials(keyOf(role, chain.get(0).getPublicKey()), chain));
        } catch (NoSuchFileException e) {
            throw new IOException("the private key " + e.getFile() + " for the certificate " + file + " is missing", e);
        } catch (GeneralSecurityException | CharacterCodingException | IllegalArgumentException e) {
            throw new IOException("cannot load the certificate " + file + " and its key: " + e.getMessage(), e);
        }
    }

    private PrivateKey keyOf(CertificateRole role, PublicKey certified) throws IOException, CertificateException {
        String name = role.label() + ".key";
        Path next = directory.resolve(name + ".next");
        if (Files.exists(next)) {
            PrivateKey key = Pem.privateKey(Files.readString(next));
            if (publicOf(key).equals(certified)) {
                DurableFile.rename(directory.resolve(name + ".next"), directory.resolve(name));
                return key;
            }
            // a crash interrupted the replacement before the new key's certificate was stored
            DurableFile.delete(directory.resolve(name + ".next"));
        }
        PrivateKey key = Pem.privateKey(Files.readString(directory.resolve(name)));
        if (!publicOf(key).equals(certified)) {
            throw new CertificateException("the private key " + name + " does not match the certificate");
        }
        return key;
    }

    /**
     * Writes a new private key to {@code <role>.key.next}, which is the first step of replacing a key and its
     * certificate. Call this before issuing the certificate, to check that the directory is writable.
     */
    void prepare(CertificateRole role, PrivateKey key) throws IOException {
        write(role.label() + ".key.next", Pem.of(key), DurableFile.OWNER_ONLY);
    }

    public void store(CertificateRole role, Credentials credentials) throws IOException {
        String key = role.label() + ".key";
        prepare(role, credentials.key());
        write(role.label() + ".crt", Pem.of(credentials.chain()), DurableFile.READABLE);
        DurableFile.rename(directory.resolve(key + ".next"), directory.resolve(key));
    }

    /**
     * Moves the node, client and admin certificates and their keys to a new subdirectory, and returns its path. The CA
     * file and the key-encryption key stay, so the node issues new certificates at its next start. The node certificate
     * is moved first, so that the next start issues new certificates even after a crash during the move.
     *
     * @param formerClusterId the cluster that the certificates name, in hexadecimal
     */
    public Path setAside(String formerClusterId) throws IOException {
        if (hasNode()) {
            write(FORMER_CLUSTER, formerClusterId + "\n", DurableFile.READABLE);
        }
        String time = LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));
        Path aside = directory.resolve("old-" + time);
        DurableFile.makePrivateDirectory(aside);
        for (CertificateRole role : CertificateRole.ON_NODE) {
            for (String suffix : List.of(".crt", ".key")) {
                Path file = directory.resolve(role.label() + suffix);
                if (Files.exists(file)) {
                    DurableFile.rename(file, aside.resolve(role.label() + suffix));
                }
            }
        }
        return aside;
    }

    /** Returns the cluster whose certificates were set aside, or empty if its clients have been admitted since. */
    OptionalLong formerCluster() throws IOException {
        Path file = directory.resolve(FORMER_CLUSTER);
        try {
            return Files.exists(file)
                    ? OptionalLong.of(
                            Long.parseUnsignedLong(Files.readString(file).strip(), 16))
                    : OptionalLong.empty();
        } catch (NumberFormatException e) {
            throw new IOException(file + " is corrupt; write the old cluster's ID into it, or delete it", e);
        }
    }

    void forgetFormerCluster() throws IOException {
        DurableFile.delete(directory.resolve(FORMER_CLUSTER));
    }

    /** Deletes the certificates, private keys and key-encryption keys that a node's failed first start left behind. */
    public void clear() throws IOException {
        DurableFile.delete(usedTokenPath());
        for (CertificateRole role : CertificateRole.ON_NODE) {
            DurableFile.delete(directory.resolve(role.label() + ".crt"));
            DurableFile.delete(directory.resolve(role.label() + ".key"));
            DurableFile.delete(directory.resolve(role.label() + ".key.next"));
        }
        DurableFile.delete(directory.resolve(CA_FILE));
        deleteRotationKeys();
        DurableFile.delete(directory.resolve(SPARE_KEK));
        DurableFile.delete(directory.resolve(KEK));
    }

    /**
     * Returns whether the file {@code kek} or its spare copy exists. It holds the key-encryption key, without which the
     * CA's private key cannot be decrypted.
     */
    public boolean hasKeyEncryptionKey() {
        return Files.exists(directory.resolve(KEK)) || Files.exists(directory.resolve(SPARE_KEK));
    }

    public Optional<KeyEncryptionKey> keyEncryptionKey() throws IOException {
        Path file = directory.resolve(KEK);
        try {
            return Files.exists(file) ? Optional.of(KeyEncryptionKey.parse(Files.readString(file))) : Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new IOException("the key-encryption key file " + file + " is corrupt", e);
        }
    }

    public void store(KeyEncryptionKey kek) throws IOException {
        for (String name : List.of(KEK, SPARE_KEK)) {
            if (!readKey(directory.resolve(name)).equals(Optional.of(kek))) {
                write(name, kek.text() + "\n", DurableFile.OWNER_ONLY);
            }
        }
    }

    /** Reads a key-encryption key. Returns empty if the file is missing or malformed. */
    private static Optional<KeyEncryptionKey> readKey(Path file) throws IOException {
        try {
            return Optional.of(KeyEncryptionKey.parse(Files.readString(file)));
        } catch (NoSuchFileException | CharacterCodingException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns all stored key-encryption keys, starting with that of the signing CA. */
    List<KeyEncryptionKey> keyEncryptionKeys() throws IOException {
        Set<KeyEncryptionKey> keys = new LinkedHashSet<>();
        readKey(directory.resolve(KEK)).ifPresent(keys::add);
        readKey(directory.resolve(SPARE_KEK)).ifPresent(keys::add);
        for (Path file : rotationKeys()) {
            readKey(file).ifPresent(keys::add);
        }
        return List.copyOf(keys);
    }

    /** Stores a CA's key-encryption key in its own {@code kek-*} file, unless that file has it. */
    void store(SpkiPin caPin, KeyEncryptionKey kek) throws IOException {
        String name = ROTATION_KEK_PREFIX + caPin.hex().substring(0, 16);
        if (!readKey(directory.resolve(name)).equals(Optional.of(kek))) {
            write(name, kek.text() + "\n", DurableFile.OWNER_ONLY);
        }
    }

    /**
     * Deletes the {@code kek-*} files, which hold each CA's key-encryption key during a CA rotation. Call this after
     * all CAs except the signing CA have been dropped. The signing CA's key-encryption key remains in the file
     * {@code kek}.
     */
    void deleteRotationKeys() throws IOException {
        for (Path file : rotationKeys()) {
            DurableFile.delete(directory.resolve(String.valueOf(file.getFileName())));
        }
    }

    private List<Path> rotationKeys() throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(
                            file -> String.valueOf(file.getFileName()).matches(ROTATION_KEK_PREFIX + "[0-9a-f]{16}"))
                    .toList();
        }
    }

    /**
     * Returns the key pair for a joining node's certificate request. The first call generates and stores it, so that
     * the cluster recognizes a retry after a crash as coming from the same node.
     */
    public KeyPair joinKeys() throws IOException {
        Path file = directory.resolve(JOIN_KEY);
        if (Files.exists(file)) {
            try {
                PrivateKey key = Pem.privateKey(Files.readString(file));
                return new KeyPair(publicOf(key), key);
            } catch (CertificateException e) {
                throw new IOException(file + " cannot be read; delete it to retry the join with a new key", e);
            }
        }
        KeyPair keys = LeafCertificates.newKeys();
        write(JOIN_KEY, Pem.of(keys.getPrivate()), DurableFile.OWNER_ONLY);
        return keys;
    }

    /** Returns the key pair of the node's certificate, or empty if either is corrupt or missing. */
    public Optional<KeyPair> nodeKeys() throws IOException {
        return PkiRepair.intact(this, CertificateRole.NODE)
                .map(own -> new KeyPair(own.chain().get(0).getPublicKey(), own.key()));
    }

    /**
     * Deletes the certificates of an admission, and keeps its key, by which the cluster recognizes a repeated join
     * request.
     */
    public void reopenJoin() throws IOException {
        Optional<KeyPair> keys = nodeKeys();
        if (keys.isPresent()) {
            write(JOIN_KEY, Pem.of(keys.get().getPrivate()), DurableFile.OWNER_ONLY);
        }
        clear();
    }

    /**
     * Returns the file with the token for which a rejoin got these certificates. It exists until that join is complete.
     */
    public Path usedTokenPath() {
        return directory.resolve("rejoin.token");
    }

    /**
     * Deletes the private key that {@link #joinKeys} stored for a joining node. A later join then uses a new key, so
     * the cluster does not treat it as a retry.
     */
    public void deleteJoinKeys() throws IOException {
        DurableFile.delete(directory.resolve(JOIN_KEY));
    }

    /** Returns whether a join has begun and has not stored its certificates yet. */
    public boolean hasJoinKeys() {
        return Files.exists(directory.resolve(JOIN_KEY));
    }

    private void write(String name, String text, String permissions) throws IOException {
        DurableFile.makePrivateDirectory(directory);
        DurableFile.replace(directory.resolve(name), text, permissions);
    }

    /** Derives the public key from an EC private key, because the files store only private keys. */
    private static PublicKey publicOf(PrivateKey key) throws CertificateException {
        if (!(key instanceof ECPrivateKey ec)) {
            throw new CertificateException("a node's private key must be an EC key, not " + key.getAlgorithm());
        }
        return EcPoints.publicKey(ec);
    }
}
