package io.quorlite.internal.migration.backup;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.Passphrase;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts backups in the format of release 0.2, which the product only reads. Uses few PBKDF2 iterations, because the
 * real count costs seconds of CPU each time a test derives the key.
 */
public final class TestEncryption {
    private static final int ITERATIONS = 10;
    private static final String SALT = "00112233445566778899aabbccddeeff";

    private TestEncryption() {}

    /** Encrypts {@code backup} into the new file {@code encrypted}. */
    public static void encrypt(Path backup, Path encrypted, Passphrase passphrase) throws IOException {
        byte[] plain = Files.readAllBytes(backup);
        String check =
                EncryptionHeader.secret(passphrase.text(), SALT, ITERATIONS).check();
        byte[] header = new EncryptionHeader(BackupFiles.read(backup), plain.length, ITERATIONS, SALT, check).bytes();
        SecretKeySpec key =
                new SecretKeySpec(passphrase.derive(HexFormat.of().parseHex(SALT), ITERATIONS), 0, 32, "AES");
        try (OutputStream out = Files.newOutputStream(encrypted, StandardOpenOption.CREATE_NEW)) {
            out.write(header);
            for (int from = 0; from < plain.length; from += EncryptedBackup.CHUNK_BYTES) {
                int length = Math.min(EncryptedBackup.CHUNK_BYTES, plain.length - from);
                byte[] nonce = ByteBuffer.allocate(12)
                        .putInt(from + length == plain.length ? 1 : 0)
                        .putLong(from / EncryptedBackup.CHUNK_BYTES)
                        .array();
                Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
                cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(ChunkCipher.TAG_BYTES * Byte.SIZE, nonce));
                cipher.updateAAD(header);
                out.write(cipher.doFinal(plain, from, length));
            }
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }
}
