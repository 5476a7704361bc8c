package io.quorlite.node.internal.data.restore;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupHeader;
import io.quorlite.internal.backup.BareEtcdDatabase;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import io.quorlite.node.internal.data.backup.BackupInputs;
import io.quorlite.node.internal.data.backup.format.PackedBackup;
import io.quorlite.node.internal.data.backup.format.SnapshotArchive;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A plain backup or etcd snapshot: the user's file itself or, if that is encrypted, compressed or a bare etcd database,
 * a converted copy in a private temporary directory. The copy is deleted on close and if the command is interrupted.
 * Not thread-safe.
 */
public final class DecryptedFile implements AutoCloseable {
    /** The limit for archives inside archives, such as a zipped snapshot that a transfer compressed again. */
    private static final int ARCHIVE_LAYERS_MAX = 3;

    private final Path scratch;
    private Path file;
    private byte @Nullable [] clusterCa;
    private BackupContinuation.@Nullable Source source;
    private boolean bareEtcdDatabase;
    private boolean encrypted;
    private Closeable origin = () -> {};

    private @Nullable TemporaryDirectory directory; // null while the user's own file is used

    private DecryptedFile(Path file, Path scratch) {
        this.file = file;
        this.scratch = scratch;
    }

    /**
     * Opens a backup or etcd snapshot, recognizing its format by content.
     *
     * @param passphraseFile the file with the passphrase, or null if none was given
     * @param bareEtcdDatabase whether to accept a copy of etcd's {@code member/snap/db}, which has no checksum
     * @param source the backup as the user named it, for errors; differs from {@code file} after a download
     * @param scratch the local directory for a decrypted copy
     */
    static DecryptedFile of(
            Path file, @Nullable Path passphraseFile, boolean bareEtcdDatabase, String source, Path scratch)
            throws IOException {
        BackupInputs.requireFile(file);
        DecryptedFile opened = new DecryptedFile(file, scratch);
        boolean succeeded = false;
        try {
            opened.extractArchives();
            opened.unpack(passphraseFile, source);
            opened.convertBareDatabase(bareEtcdDatabase, source);
            succeeded = true;
            return opened;
        } catch (WrongPassphraseException e) {
            throw BackupInputs.wrongPassphrase(source, passphraseFile);
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt(source, e);
        } catch (InsufficientSpaceException e) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "Cannot unpack " + source + " in " + opened.temporaryParent() + ": " + e.getMessage() + ".",
                    opened.encrypted
                            ? "Set TMPDIR to a directory with more space."
                            : "Free disk space there, or move the file to a writable directory on a larger disk.");
        } finally {
            if (!succeeded) {
                opened.close();
            }
        }
    }

    /**
     * Takes ownership of a temporary directory with a plain backup. Closing the result deletes the directory's tree.
     *
     * @param clusterCa the exported CA that belongs to the backup, or null
     */
    public static DecryptedFile temporary(
            TemporaryDirectory directory,
            Path file,
            byte @Nullable [] clusterCa,
            BackupContinuation.@Nullable Source source) {
        DecryptedFile rebuilt = new DecryptedFile(file, directory.path());
        rebuilt.clusterCa = clusterCa;
        rebuilt.source = source;
        rebuilt.directory = directory;
        return rebuilt;
    }

    private void extractArchives() throws IOException {
        int layers = 0;
        for (SnapshotArchive archive; (archive = SnapshotArchive.of(file)) != null; ) {
            if (++layers > ARCHIVE_LAYERS_MAX) {
                throw new DamagedBackupException("it has more than " + ARCHIVE_LAYERS_MAX
                        + " archives inside each other; extract the snapshot first");
            }
            Path extracted = temporaryFile("extracted-" + layers);
            archive.extract(file, extracted);
            continueWith(extracted);
        }
    }

    private void unpack(@Nullable Path passphraseFile, String source) throws IOException {
        BackupHeader header = PackedBackup.readHeader(file);
        if (header == null) {
            return;
        }
        Passphrase passphrase = null;
        if (header.encrypted()) {
            if (passphraseFile == null) {
                throw BackupInputs.encrypted(source);
            }
            passphrase = BackupInputs.passphrase(passphraseFile);
            encrypted = true;
            if (directory != null) { // holds only the extracted, still encrypted file
                origin = directory;
                directory = null;
            }
        }
        Path plain = temporaryFile("backup.db");
        clusterCa = PackedBackup.unpack(file, plain, passphrase);
        continueWith(plain);
    }

    private void convertBareDatabase(boolean allowed, String source) throws IOException {
        if (!BareEtcdDatabase.isBare(file)) {
            return;
        }
        if (!allowed) {
            throw new AgentException(
                    ErrorKind.CORRUPTION,
                    "DAMAGED_BACKUP",
                    source + " cannot be used: the etcd snapshot has no SHA-256 trailer. It is truncated, or was"
                            + " copied from etcd's data directory and may lack the newest writes.",
                    "Create a complete snapshot with 'etcdctl snapshot save'. If a copy of member/snap/db is all that"
                            + " is left, add --bare-etcd-db.");
        }
        Path snapshot = temporaryFile("snapshot.db");
        BareEtcdDatabase.toSnapshot(file, snapshot);
        continueWith(snapshot);
        bareEtcdDatabase = true;
    }

    private Path temporaryFile(String name) throws IOException {
        if (directory == null) {
            directory = TemporaryDirectory.in(temporaryParent());
        }
        return directory.path().resolve(name);
    }

    private Path temporaryParent() {
        if (encrypted) {
            return scratch; // the backup's own directory may be a share that must never hold plaintext
        }
        Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
        // backups are often on read-only media
        return Files.isWritable(parent) ? parent : TemporaryDirectory.defaultParent();
    }

    /** Switches to the result of a conversion, and deletes the conversion's input unless that is the user's file. */
    private void continueWith(Path converted) throws IOException {
        if (directory != null && file.startsWith(directory.path())) {
            Files.delete(file);
        }
        file = converted;
    }

    /**
     * Makes {@code close} also close {@code temporaryOrigin}, such as the temporary download that the backup came from.
     * Returns this object.
     */
    DecryptedFile closing(Closeable temporaryOrigin) {
        Closeable earlier = origin;
        origin = () -> {
            try (temporaryOrigin) {
                earlier.close();
            }
        };
        return this;
    }

    /** Returns a local directory for further temporary files. */
    Path scratch() {
        return scratch;
    }

    public Path file() {
        return file;
    }

    /** Returns the cluster's exported CA, or null if the backup does not include it. */
    public byte @Nullable [] clusterCa() {
        return clusterCa;
    }

    /** Returns the continuous backup that the file was rebuilt from, or null for any other source. */
    public BackupContinuation.@Nullable Source source() {
        return source;
    }

    /** Returns whether the file was converted from a copy of etcd's {@code member/snap/db}. */
    public boolean isBareEtcdDatabase() {
        return bareEtcdDatabase;
    }

    @Override
    public void close() throws IOException {
        try (Closeable unused = origin) {
            origin = () -> {};
            if (directory != null) {
                directory.close();
            }
        }
    }
}
