package io.quorlite.internal.migration.backup;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.BackupMetadata;
import io.quorlite.internal.backup.HeaderLines;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The plain-text header of a backup that release 0.2 encrypted: lines with a name and a value, terminated by an empty
 * line. It holds the backup's metadata and the key derivation parameters. PBKDF2 with HMAC-SHA-256 yields 64 bytes, of
 * which the first half is the key. The header stores the SHA-256 of the second half and the SHA-256 of its own lines,
 * so that a wrong passphrase can be distinguished from corruption.
 *
 * @param length the size of the unencrypted backup in bytes
 * @param iterations the PBKDF2 iteration count
 * @param salt random for each file, in hexadecimal
 * @param check the hash that verifies the passphrase, in hexadecimal
 */
public record EncryptionHeader(Backup backup, long length, int iterations, String salt, String check) {
    static final String FIRST_LINE = "quorlite-backup encrypted 1\n";

    /** The iteration count that release 0.2 used. */
    private static final int ITERATIONS = 600_000;

    /**
     * The highest PBKDF2 iteration count accepted in a header, so that a corrupt count cannot make key derivation run
     * for days.
     */
    private static final int ITERATIONS_MAX = 100 * ITERATIONS;

    private static final int KEY_BYTES = 32;

    /** The key material derived from a passphrase. */
    static final class Secret {
        private final byte[] bytes;

        private Secret(byte[] bytes) {
            this.bytes = bytes;
        }

        private byte[] key() {
            return Arrays.copyOf(bytes, KEY_BYTES);
        }

        String check() {
            return HeaderLines.sha256(Arrays.copyOfRange(bytes, KEY_BYTES, bytes.length));
        }
    }

    /**
     * Derives the key material from a passphrase. Releases have decoded the passphrase file in different ways, so each
     * decoding is tried.
     *
     * @throws WrongPassphraseException if no decoding matches the passphrase hash in this header
     */
    public Secret secret(Passphrase passphrase) throws WrongPassphraseException {
        for (String decoding : passphrase.decodings()) {
            Secret secret = secret(decoding, salt, iterations);
            if (secret.check().equals(check)) {
                return secret;
            }
        }
        throw new WrongPassphraseException();
    }

    /** Derives the key material. Takes about half a second of CPU time, which also slows down brute-force attacks. */
    public static Secret secret(String passphrase, String salt, int iterations) {
        return new Secret(Passphrase.derive(passphrase, HexFormat.of().parseHex(salt), iterations));
    }

    ChunkCipher cipher(Secret secret) {
        return new ChunkCipher(secret.key(), bytes());
    }

    public byte[] bytes() {
        Map<String, String> values = new LinkedHashMap<>(BackupMetadata.toRows(backup));
        values.put("length", Long.toString(length));
        values.put("pbkdf2_hmac_sha256", Integer.toString(iterations));
        values.put("salt", salt);
        values.put("check", check);
        return HeaderLines.format(FIRST_LINE, values);
    }

    /** Returns whether a file's first bytes are those of this header. */
    public static boolean isStartOf(byte[] head) {
        return new String(head, StandardCharsets.ISO_8859_1).startsWith(FIRST_LINE);
    }

    /**
     * Reads the header from the stream.
     *
     * @throws DamagedBackupException if the header is missing or corrupt
     */
    public static EncryptionHeader read(InputStream in) throws IOException {
        Map<String, String> lines = HeaderLines.parse(FIRST_LINE, text(in));
        String salt = lines.getOrDefault("salt", "");
        if (salt.length() % 2 != 0 || !salt.matches("\\p{XDigit}+")) {
            throw new DamagedBackupException("the encryption header lacks a salt in hexadecimal");
        }
        try {
            int iterations = Integer.parseInt(lines.getOrDefault("pbkdf2_hmac_sha256", ""));
            if (iterations < 1 || iterations > ITERATIONS_MAX) {
                throw new DamagedBackupException("the encryption header has an invalid PBKDF2 iteration count: "
                        + iterations + " (must be 1 to " + ITERATIONS_MAX + ")");
            }
            return new EncryptionHeader(
                    BackupMetadata.parse(lines),
                    Long.parseLong(lines.getOrDefault("length", "")),
                    iterations,
                    salt,
                    lines.getOrDefault("check", ""));
        } catch (NumberFormatException e) {
            throw new DamagedBackupException(
                    "the encryption header lacks a valid PBKDF2 iteration count or content length");
        }
    }

    private static String text(InputStream in) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        int last = 0;
        for (int next = in.read(); next >= 0 && text.size() < HeaderLines.BYTES_MAX; next = in.read()) {
            text.write(next);
            if (next == '\n' && last == '\n') {
                return text.toString(StandardCharsets.UTF_8);
            }
            last = next;
        }
        throw new DamagedBackupException(
                "the file is truncated or is not an encrypted backup: its header is incomplete");
    }
}
