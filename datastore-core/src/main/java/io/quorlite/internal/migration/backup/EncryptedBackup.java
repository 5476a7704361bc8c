package io.quorlite.internal.migration.backup;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.PackedHeader;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Decrypts the backups that release 0.2 encrypted; later releases write a {@link PackedHeader} instead. Such a backup
 * starts with a plain-text header ({@link EncryptionHeader}), followed by the backup in chunks. Each chunk is encrypted
 * separately and authenticated together with its position, a last-chunk flag and the header. Stateless.
 */
public final class EncryptedBackup {
    /** The plaintext size of a chunk. A whole chunk is held in memory. */
    static final int CHUNK_BYTES = 1 << 16;

    private EncryptedBackup() {}

    /** Returns whether the file starts with the first line of a backup that release 0.2 encrypted. */
    public static boolean isEncryptedBackup(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return EncryptionHeader.isStartOf(in.readNBytes(EncryptionHeader.FIRST_LINE.length()));
        }
    }

    /** Returns the size of the complete file that starts with {@code header}. */
    public static long fileBytes(EncryptionHeader header) {
        long chunks = (header.length() + CHUNK_BYTES - 1) / CHUNK_BYTES;
        return header.bytes().length + header.length() + chunks * ChunkCipher.TAG_BYTES;
    }

    /**
     * Decrypts a backup into a file with owner-only permissions.
     *
     * @param file the encrypted backup; not modified
     * @param backup the target, which must not exist; deleted on failure
     * @throws WrongPassphraseException if the file was encrypted with another passphrase
     * @throws DamagedBackupException if the file is corrupt or truncated
     */
    public static void decrypt(Path file, Path backup, Passphrase passphrase) throws IOException {
        BackupFiles.requireNew(backup);
        requireFreeSpace(file, backup);
        boolean whole = false;
        try {
            BackupFiles.createPrivate(backup);
            try (OutputStream out = Files.newOutputStream(backup)) {
                decrypt(file, out, passphrase, Throttle.none());
            }
            whole = true;
        } finally {
            if (!whole) {
                Files.deleteIfExists(backup);
            }
        }
    }

    /**
     * Verifies that the whole file can be decrypted and is intact. Writes nothing.
     *
     * @throws WrongPassphraseException if the file was encrypted with another passphrase
     * @throws DamagedBackupException if the file is corrupt or truncated
     */
    public static void check(Path file, Passphrase passphrase, Throttle throttle) throws IOException {
        decrypt(file, OutputStream.nullOutputStream(), passphrase, throttle);
    }

    private static void decrypt(Path file, OutputStream out, Passphrase passphrase, Throttle throttle)
            throws IOException {
        try (InputStream in = open(file)) {
            EncryptionHeader header = EncryptionHeader.read(in);
            ChunkCipher cipher = header.cipher(header.secret(passphrase));
            int length = CHUNK_BYTES + ChunkCipher.TAG_BYTES;
            byte[] chunk = in.readNBytes(length);
            do {
                byte[] next = in.readNBytes(length);
                out.write(cipher.decrypt(chunk, next.length == 0));
                chunk = next;
                throttle.step();
            } while (chunk.length > 0);
        }
    }

    private static void requireFreeSpace(Path source, Path target) throws IOException {
        DatabaseCopies.requireSpace(
                Files.size(source),
                Objects.requireNonNull(target.toAbsolutePath().getParent()));
    }

    private static InputStream open(Path file) throws IOException {
        return new BufferedInputStream(Files.newInputStream(file));
    }
}
