package io.quorlite.internal.migration.backup;

import io.quorlite.backup.DamagedBackupException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts the chunks of one file, in order, with AES-256-GCM. Each file has its own key, so the chunk number is enough
 * to make the nonce unique. Not thread-safe.
 */
final class ChunkCipher {
    static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec key;
    private final byte[] head;
    private long number;

    /**
     * Creates the cipher for one backup file.
     *
     * @param head the file's header, which is authenticated with every chunk
     */
    ChunkCipher(byte[] key, byte[] head) {
        this.key = new SecretKeySpec(key, "AES");
        this.head = head;
    }

    /**
     * Decrypts the next chunk.
     *
     * @throws DamagedBackupException if the chunk was modified or truncated
     */
    byte[] decrypt(byte[] chunk, boolean last) throws DamagedBackupException {
        long at = number;
        if (chunk.length < TAG_BYTES) {
            throw new DamagedBackupException(
                    "the backup is truncated: the passphrase is correct, but chunk " + at + " is missing");
        }
        try {
            return cipher(last).doFinal(chunk);
        } catch (AEADBadTagException e) {
            throw new DamagedBackupException("the backup is corrupt or truncated: the passphrase is correct, but chunk "
                    + at + " fails its integrity check");
        } catch (GeneralSecurityException e) {
            throw new AssertionError("AES-GCM decryption failed, although every JDK must support it", e);
        }
    }

    private Cipher cipher(boolean last) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES)
                .putInt(last ? 1 : 0)
                .putLong(number++)
                .array();
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(head);
        return cipher;
    }
}
