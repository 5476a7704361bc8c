package io.quorlite.internal.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.migration.backup.EncryptedBackup;
import io.quorlite.internal.migration.backup.EncryptionHeader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the unencrypted header of a compressed or encrypted backup. Reading the header needs no passphrase.
 *
 * @param plainBytes the size of the backup after decryption and decompression
 * @param hasClusterCa whether the encrypted content includes the cluster's CA
 */
public record BackupHeader(Backup backup, long plainBytes, boolean encrypted, boolean hasClusterCa) {
    private static final int HEAD_BYTES = 64;

    /**
     * Reads the header at the start of a stream, in the current format or that of release 0.2. May read beyond the
     * header.
     *
     * @param storedBytes the size of the whole file or object
     * @return null if the stream does not start with a header
     * @throws DamagedBackupException if the header is corrupt, or states a size other than {@code storedBytes}
     */
    public static @Nullable BackupHeader read(InputStream stream, long storedBytes) throws IOException {
        InputStream in = new BufferedInputStream(stream, 1 << 10);
        in.mark(HEAD_BYTES);
        byte[] head = in.readNBytes(HEAD_BYTES);
        in.reset();
        if (PackedHeader.isStartOf(head)) {
            PackedHeader header = PackedHeader.read(in);
            requireSize(storedBytes, header.fileBytes());
            return header.contents();
        }
        if (EncryptionHeader.isStartOf(head)) {
            EncryptionHeader header = EncryptionHeader.read(in);
            requireSize(storedBytes, EncryptedBackup.fileBytes(header));
            return new BackupHeader(header.backup(), header.length(), true, false);
        }
        return null;
    }

    /** Reads a file's header like {@link #read(InputStream, long)}. */
    public static @Nullable BackupHeader read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, Files.size(file));
        }
    }

    /** Returns whether the file starts with a header, possibly a corrupt one. */
    public static boolean isPresent(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return isStartOf(in.readNBytes(HEAD_BYTES));
        }
    }

    static boolean isStartOf(byte[] head) {
        return PackedHeader.isStartOf(head) || EncryptionHeader.isStartOf(head);
    }

    private static void requireSize(long actual, long expected) throws DamagedBackupException {
        if (actual != expected) {
            throw new DamagedBackupException(
                    "the file is truncated or has extra data: it has " + actual + " bytes, expected " + expected);
        }
    }
}
