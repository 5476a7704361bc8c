package io.quorlite.node.internal.cluster.pki;

import io.quorlite.common.internal.Pem;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The directory of one {@linkplain ExternalCertificates external certificate}. It contains only {@code ca.crt},
 * {@code <role>.crt} and {@code <role>.key}, so that it can be mounted into a container as a whole. New files are
 * staged with the suffix {@code .next} and then renamed, the certificate last. A replaced file keeps its owner, group
 * and mode, because the account that reads it is usually not the one that renews it. Not thread-safe.
 */
public final class ExternalDirectory {
    private static final String CA_FILE = "ca.crt";
    private static final String STAGED = ".next";
    private static final List<CertificateRole> ROLES =
            List.of(CertificateRole.CLIENT, CertificateRole.METRICS, CertificateRole.ADMIN);

    private final Path directory;
    private final CertificateRole role;
    private boolean created;

    public ExternalDirectory(Path directory, CertificateRole role) {
        this.directory = directory;
        this.role = role;
    }

    /** Returns the role of the certificate in {@code directory}, or empty if there is none. */
    public static Optional<CertificateRole> roleIn(Path directory) {
        return ROLES.stream()
                .filter(role -> Files.exists(new ExternalDirectory(directory, role).certificateFile()))
                .findFirst();
    }

    public Path path() {
        return directory;
    }

    public CertificateRole role() {
        return role;
    }

    public Path caFile() {
        return directory.resolve(CA_FILE);
    }

    public Path certificateFile() {
        return directory.resolve(role.label() + ".crt");
    }

    public Path keyFile() {
        return directory.resolve(role.label() + ".key");
    }

    /** Returns the files in the order in which they are replaced. */
    private List<Path> files() {
        return List.of(caFile(), keyFile(), certificateFile());
    }

    private static Path staged(Path file) {
        return file.resolveSibling(file.getFileName() + STAGED);
    }

    /**
     * Checks that the directory is missing or has no other files than this certificate's.
     *
     * @throws AgentException if the directory contains other files, as a node's {@code pki/} directory does
     */
    public void requireDedicated() throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        if (!Files.isDirectory(directory)) {
            throw new AgentException(
                    ErrorKind.CONFLICT, "FILE_EXISTS", directory + " is not a directory.", "Choose another path.");
        }
        try (Stream<Path> entries = Files.list(directory)) {
            Path other =
                    entries.filter(entry -> !isOwn(entry)).sorted().findFirst().orElse(null);
            if (other != null) {
                throw new AgentException(
                        ErrorKind.CONFLICT,
                        "FILE_EXISTS",
                        directory + " contains " + other.getFileName() + ", but the directory of this " + role.label()
                                + " certificate may contain only the regular files " + CA_FILE + ", " + role.label()
                                + ".crt and " + role.label() + ".key. Nothing was written.",
                        "Choose a new or empty directory.");
            }
        }
    }

    private boolean isOwn(Path entry) {
        String name = entry.toString()
                .replaceFirst("\\.next(\\.new)?$", ""); // DurableFile adds .new to the names of its temporary files
        return Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)
                && files().stream().anyMatch(file -> file.toString().equals(name));
    }

    public boolean isEmpty() {
        return files().stream().noneMatch(Files::exists);
    }

    /** Returns whether all files exist, and no replacement of them was interrupted. */
    public boolean isComplete() {
        return files().stream().allMatch(file -> Files.exists(file) && !Files.exists(staged(file)));
    }

    /** Returns the certificate, or empty if its file is missing or corrupt. */
    public Optional<X509Certificate> certificate() throws IOException {
        return read(certificateFile()).stream().findFirst();
    }

    /** Returns the CAs, or none if their file is missing or corrupt. */
    public List<X509Certificate> trustedCas() throws IOException {
        return read(caFile());
    }

    private static List<X509Certificate> read(Path file) throws IOException {
        try {
            return Files.notExists(file)
                    ? List.of()
                    : Pem.certificateBlocks(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (CertificateException e) {
            return List.of();
        }
    }

    /**
     * Writes the new private key to a staging file with the suffix {@code .next}. Call this before requesting the
     * certificate, to check that the directory is writable.
     */
    public void stage(PrivateKey key) throws IOException {
        if (!Files.exists(directory)) {
            DurableFile.createDirectories(directory.toAbsolutePath().resolveSibling(""));
            DurableFile.makePrivateDirectory(directory);
            created = true;
        }
        stage(keyFile(), Pem.of(key), DurableFile.OWNER_ONLY);
    }

    private static void stage(Path file, String text, String permissions) throws IOException {
        DurableFile.replace(staged(file), text, permissions);
        if (Files.exists(file)) {
            PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            PosixFileAttributeView next =
                    Files.getFileAttributeView(staged(file), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            next.setGroup(old.group());
            next.setPermissions(old.permissions());
            next.setOwner(old.owner());
        }
    }

    /** Stores the certificate for the staged key, and replaces the previous files. */
    public void commit(List<X509Certificate> chain, List<X509Certificate> trustedCas) throws IOException {
        stage(caFile(), Pem.of(trustedCas), DurableFile.READABLE);
        stage(certificateFile(), Pem.of(chain), DurableFile.READABLE);
        for (Path file : files()) {
            DurableFile.rename(staged(file), file);
        }
    }

    /** Deletes the staged key, and the directory if {@link #stage} created it. */
    public void abandon() throws IOException {
        Files.deleteIfExists(staged(keyFile()));
        if (created) {
            Files.delete(directory);
        }
    }
}
