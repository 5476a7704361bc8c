package io.quorlite.backup;

import io.quorlite.directory.DataDirectory;
import io.quorlite.files.DurableFile;
import io.quorlite.sqlite.DatabaseCopies;
import io.quorlite.sqlite.Pace;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * A backup that only who has its passphrase can read. It begins with lines of text that say what it is, see
 * {@link EncryptedHead}; then comes the backup in pieces, each encrypted and authenticated by itself, together with its
 * place, with whether it is the last, and with those lines. Stateless.
 */
public final class EncryptedBackup {
    /** Of the backup in a piece; it is held in memory whole. */
    private static final int PIECE_BYTES = 1 << 16;

    private EncryptedBackup() {}

    /** Whether a file says that it is one. */
    public static boolean isOne(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return EncryptedHead.isNext(in);
        }
    }

    /**
     * Encrypts a backup, for its owner alone. The file gets its name after it has been synced, read back and decrypted.
     *
     * @param backup stays as it is
     * @throws java.nio.file.FileAlreadyExistsException if there is something of that name
     */
    public static void encrypt(Path backup, Path file, Passphrase passphrase, Pace pace) throws IOException {
        encrypt(backup, file, passphrase, pace, EncryptedHead.ITERATIONS);
    }

    static void encrypt(Path backup, Path file, Passphrase passphrase, Pace pace, int iterations) throws IOException {
        BackupFile.requireNew(file);
        requireRoom(backup, file);
        String salt = EncryptedHead.newSalt();
        EncryptedHead.Secret secret = EncryptedHead.secret(passphrase.text(), salt, iterations);
        EncryptedHead head =
                new EncryptedHead(BackupFile.read(backup), Files.size(backup), iterations, salt, secret.check());
        PieceCipher cipher = head.cipher(secret);
        Path unfinished = BackupFile.unfinished(DataDirectory.located(file));
        try {
            BackupFile.createPrivate(unfinished);
            try (InputStream in = Files.newInputStream(backup);
                    FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
                OutputStream out = Channels.newOutputStream(channel);
                out.write(head.bytes());
                byte[] piece = in.readNBytes(PIECE_BYTES);
                while (piece.length > 0) {
                    byte[] next = in.readNBytes(PIECE_BYTES);
                    out.write(cipher.encrypt(piece, next.length == 0));
                    piece = next;
                    pace.step();
                }
                channel.force(true);
            }
            var unused = read(unfinished);
            decrypt(unfinished, OutputStream.nullOutputStream(), written -> secret, pace);
            DurableFile.rename(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /**
     * What a file says that it is, without its passphrase. That it is not cut off is looked at, and nothing else.
     *
     * @throws DamagedBackupException if it cannot be read, or is cut off
     */
    static Backup read(Path file) throws IOException {
        try (InputStream in = open(file)) {
            EncryptedHead head = EncryptedHead.read(in);
            long pieces = (head.length() + PIECE_BYTES - 1) / PIECE_BYTES;
            long whole = head.bytes().length + head.length() + pieces * PieceCipher.TAG_BYTES;
            if (Files.size(file) != whole) {
                throw new DamagedBackupException(
                        "it is cut off: it has " + Files.size(file) + " bytes, and had " + whole);
            }
            return head.backup();
        }
    }

    /**
     * Makes a backup of an encrypted one, for its owner alone.
     *
     * @param file stays as it is
     * @param backup does not exist; nothing is there after a failure
     * @throws WrongPassphraseException if it was encrypted with another one
     * @throws DamagedBackupException if it was changed or cut off
     */
    public static void decrypt(Path file, Path backup, Passphrase passphrase) throws IOException {
        BackupFile.requireNew(backup);
        requireRoom(file, backup);
        boolean whole = false;
        try {
            BackupFile.createPrivate(backup);
            try (OutputStream out = Files.newOutputStream(backup)) {
                decrypt(file, out, head -> head.secret(passphrase), Pace.full());
            }
            whole = true;
        } finally {
            if (!whole) {
                Files.deleteIfExists(backup);
            }
        }
    }

    /**
     * Reads all of a file: it can be decrypted, and is as it was made. Nothing is written.
     *
     * @throws WrongPassphraseException if it was encrypted with another one
     * @throws DamagedBackupException if it was changed or cut off
     */
    public static void check(Path file, Passphrase passphrase, Pace pace) throws IOException {
        decrypt(file, OutputStream.nullOutputStream(), head -> head.secret(passphrase), pace);
    }

    private interface Secrets {
        EncryptedHead.Secret of(EncryptedHead head) throws WrongPassphraseException;
    }

    private static void decrypt(Path file, OutputStream out, Secrets secrets, Pace pace) throws IOException {
        try (InputStream in = open(file)) {
            EncryptedHead head = EncryptedHead.read(in);
            PieceCipher cipher = head.cipher(secrets.of(head));
            int length = PIECE_BYTES + PieceCipher.TAG_BYTES;
            byte[] piece = in.readNBytes(length);
            do {
                byte[] next = in.readNBytes(length);
                out.write(cipher.decrypt(piece, next.length == 0));
                piece = next;
                pace.step();
            } while (piece.length > 0);
        }
    }

    private static void requireRoom(Path source, Path target) throws IOException {
        DatabaseCopies.requireRoom(
                Files.size(source),
                Objects.requireNonNull(target.toAbsolutePath().getParent()));
    }

    private static InputStream open(Path file) throws IOException {
        return new BufferedInputStream(Files.newInputStream(file));
    }
}
