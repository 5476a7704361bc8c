package io.quorlite.node.internal.data.backup.format;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.BackupHeader;
import io.quorlite.internal.backup.PackedHeader;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.migration.backup.EncryptedBackup;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads packed backups: a {@link PackedHeader}, then an {@link Envelope} with the cluster's CA, if any, and
 * the plain backup. The envelope's context is the header's digest. {@code zstd -d} turns an unencrypted packed backup
 * into the plain backup. The reading methods also accept the encrypted backups of release 0.2. Stateless.
 *
 * <p>{@link BackupFiles#read} and {@link BackupFiles#looksLikeBackup} cover packed backups too.
 */
public final class PackedBackup {
    private static final int BUFFER_BYTES = 1 << 16;

    private PackedBackup() {}

    /**
     * Writes a backup into a file with owner-only permissions. The file gets its final name after it has been synced
     * and read back.
     *
     * @param plain a plain backup; not modified
     * @throws java.nio.file.FileAlreadyExistsException if {@code file} exists
     */
    public static void write(Path plain, Path file, Packing packing, Throttle throttle) throws IOException {
        write(plain, file, packing, Envelope.of(packing.passphrase()), throttle);
    }

    /**
     * Writes a backup with the caller's {@code envelope}, which may already have derived its key. The envelope must
     * have the passphrase of {@code packing}.
     */
    public static void write(Path plain, Path file, Packing packing, Envelope envelope, Throttle throttle)
            throws IOException {
        if (envelope.encrypts() != (packing.passphrase() != null)) {
            throw new IllegalArgumentException("the envelope and the packing disagree on encryption");
        }
        BackupFiles.requireNew(file);
        requireSpace(Files.size(plain), file); // the compressed size is not known in advance
        Path unfinished = BackupFiles.temporaryPath(DataDirectory.checkedAbsolutePath(file));
        try {
            BackupFiles.createPrivate(unfinished);
            if (packing.isPlain()) {
                copyPlain(plain, unfinished, throttle);
            } else {
                pack(plain, unfinished, packing.clusterCa(), envelope, throttle);
            }
            DurableFile.rename(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private static void copyPlain(Path plain, Path file, Throttle throttle) throws IOException {
        try (InputStream in = Files.newInputStream(plain);
                FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            copy(in, Channels.newOutputStream(channel), Files.size(plain), throttle);
            channel.force(true);
        }
        var unused = BackupFiles.verify(file, throttle);
    }

    private static void pack(Path plain, Path file, byte @Nullable [] clusterCa, Envelope envelope, Throttle throttle)
            throws IOException {
        long plainBytes = Files.size(plain);
        PackedHeader header = PackedHeader.of(
                BackupFiles.read(plain), plainBytes, envelope.encrypts(), clusterCa == null ? 0 : clusterCa.length);
        CRC32C written = new CRC32C();
        try (InputStream in = new CheckedInputStream(Files.newInputStream(plain), written);
                FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            OutputStream stored = new UnclosedOutput(Channels.newOutputStream(channel));
            stored.write(header.bytes());
            try (OutputStream out = envelope.wrap(stored, header.digest())) {
                if (clusterCa != null) {
                    out.write(clusterCa);
                }
                copy(in, out, plainBytes, throttle);
            }
            channel.position(0);
            stored.write(header.withFileBytes(channel.size()).bytes());
            channel.force(true);
        }
        CRC32C readBack = new CRC32C();
        var unused = readHeader(file);
        byte[] storedCa =
                decode(file, new CheckedOutputStream(OutputStream.nullOutputStream(), readBack), envelope, throttle);
        if (readBack.getValue() != written.getValue() || !Arrays.equals(storedCa, clusterCa)) {
            throw new DamagedBackupException("the file that was read back differs from the backup that was written");
        }
    }

    /**
     * Reads the header of a compressed or encrypted backup, which needs no passphrase. The header takes less than 3 KiB
     * plus the names of the SQL databases. Does not close {@code in}.
     *
     * @param objectBytes the size of the whole file or object
     * @return null if the stream has no header, as is the case for a plain backup
     * @throws DamagedBackupException if the header is corrupt, or the object is truncated or extended
     */
    public static @Nullable BackupHeader readHeader(InputStream in, long objectBytes) throws IOException {
        return BackupHeader.read(in, objectBytes);
    }

    /** Reads a file's header like {@link #readHeader(InputStream, long)}. */
    public static @Nullable BackupHeader readHeader(Path file) throws IOException {
        return BackupHeader.read(file);
    }

    /**
     * Returns whether the file is an encrypted backup.
     *
     * @throws DamagedBackupException if the file has a corrupt header or is truncated
     */
    public static boolean isEncrypted(Path file) throws IOException {
        BackupHeader header = readHeader(file);
        return header != null && header.encrypted();
    }

    /**
     * Reads a whole backup of any format and verifies that it is intact. Writes nothing.
     *
     * @param passphrase ignored if the backup is not encrypted
     * @throws PassphraseRequiredException if the backup is encrypted and {@code passphrase} is null
     * @throws WrongPassphraseException if the backup was encrypted with another passphrase
     * @throws DamagedBackupException if the backup is corrupt or truncated
     */
    public static void check(Path file, @Nullable Passphrase passphrase, Throttle throttle) throws IOException {
        BackupHeader header = readHeader(file);
        if (header == null) {
            var unused = BackupFiles.verify(file, throttle);
        } else if (EncryptedBackup.isEncryptedBackup(file)) {
            EncryptedBackup.check(file, required(passphrase), throttle);
        } else {
            var unused = decode(file, OutputStream.nullOutputStream(), envelope(header, passphrase), throttle);
        }
    }

    /**
     * Decrypts and decompresses a backup that has a header into a file with owner-only permissions. Throws the same
     * exceptions as {@link #check}.
     *
     * @param plain the target, which must not exist; deleted on failure
     * @param passphrase ignored if the backup is not encrypted
     * @return the cluster's CA, or null if the backup does not include it
     */
    public static byte @Nullable [] unpack(Path file, Path plain, @Nullable Passphrase passphrase) throws IOException {
        BackupHeader header = readHeader(file);
        if (header == null) {
            throw new DamagedBackupException("the file is not a compressed or encrypted backup");
        }
        if (EncryptedBackup.isEncryptedBackup(file)) {
            EncryptedBackup.decrypt(file, plain, required(passphrase));
            return null;
        }
        Envelope envelope = envelope(header, passphrase);
        BackupFiles.requireNew(plain);
        requireSpace(header.plainBytes(), plain);
        BackupFiles.createPrivate(plain);
        try (OutputStream out = Files.newOutputStream(plain)) {
            return decode(file, out, envelope, Throttle.none());
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(plain);
            throw e;
        }
    }

    private static Envelope envelope(BackupHeader header, @Nullable Passphrase passphrase) throws IOException {
        return Envelope.of(header.encrypted() ? required(passphrase) : null);
    }

    private static Passphrase required(@Nullable Passphrase passphrase) throws PassphraseRequiredException {
        if (passphrase == null) {
            throw new PassphraseRequiredException();
        }
        return passphrase;
    }

    /** Writes the plain backup to {@code out}, and returns the CA or null. */
    private static byte @Nullable [] decode(Path file, OutputStream out, Envelope envelope, Throttle throttle)
            throws IOException {
        try (InputStream stored = Files.newInputStream(file)) {
            PackedHeader header = PackedHeader.read(stored);
            if (header.caBytes() > 0 && !envelope.encrypts()) {
                throw new DamagedBackupException("the backup's header states a CA, but the backup is not encrypted");
            }
            try (InputStream in = envelope.unwrap(stored, header.digest())) {
                byte[] clusterCa = in.readNBytes(header.caBytes());
                copy(in, out, header.contents().plainBytes(), throttle);
                return clusterCa.length == 0 ? null : clusterCa;
            } catch (PassphraseRequiredException | NotEncryptedException e) {
                throw new DamagedBackupException("the backup's header and its content disagree on encryption");
            }
        }
    }

    /** Copies a stream that must have exactly {@code bytes} bytes, and never writes more. */
    private static void copy(InputStream in, OutputStream out, long bytes, Throttle throttle) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long remaining = bytes;
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            remaining -= read;
            if (remaining < 0) {
                break;
            }
            out.write(buffer, 0, read);
            throttle.step();
        }
        if (remaining != 0) {
            throw new DamagedBackupException("the backup's content does not have the expected " + bytes + " bytes");
        }
    }

    private static void requireSpace(long bytes, Path file) throws IOException {
        DatabaseCopies.requireSpace(
                bytes, Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }
}
