package io.quorlite.node.internal.data.backup.format;

import io.quorlite.backup.DamagedBackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The first bytes of an envelope, laid out as a skippable zstd frame (RFC 8878, section 3.1.2). All numbers are
 * little-endian: the frame's magic number and length, a version byte, the iteration count, the salt, the passphrase
 * check, and a CRC-32C of all that. The CRC distinguishes a corrupt header from a wrong passphrase.
 *
 * @param iterations the PBKDF2 iteration count; 0 if the envelope is not encrypted
 * @param salt the PBKDF2 salt, in hexadecimal
 * @param check derived key material that is not part of the key, in hexadecimal; verifies the passphrase
 */
record EnvelopeHeader(int iterations, String salt, String check) {
    static final int SALT_BYTES = 16;
    static final int CHECK_BYTES = 16;
    static final EnvelopeHeader UNENCRYPTED = new EnvelopeHeader(0, "00".repeat(SALT_BYTES), "00".repeat(CHECK_BYTES));

    private static final int MAGIC = 0x184D2A5B;
    private static final byte VERSION = 1;
    private static final int FRAME_HEADER_BYTES = 2 * Integer.BYTES;
    private static final int BYTES = FRAME_HEADER_BYTES + 1 + Integer.BYTES + SALT_BYTES + CHECK_BYTES + Integer.BYTES;

    /** The highest accepted iteration count, so that a forged header cannot make key derivation run for hours. */
    private static final int ITERATIONS_MAX = 10_000_000;

    boolean encrypted() {
        return iterations > 0;
    }

    byte[] bytes() {
        ByteBuffer header = ByteBuffer.allocate(BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(MAGIC)
                .putInt(BYTES - FRAME_HEADER_BYTES)
                .put(VERSION)
                .putInt(iterations)
                .put(HexFormat.of().parseHex(salt))
                .put(HexFormat.of().parseHex(check));
        return header.putInt(checksum(header.array())).array();
    }

    /**
     * Reads the header, and no further byte.
     *
     * @throws DamagedBackupException if the header is truncated, corrupt or of a newer version
     */
    static EnvelopeHeader read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES);
        if (bytes.length < BYTES) {
            throw new DamagedBackupException("the data is truncated: its header is incomplete");
        }
        ByteBuffer header = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        if (header.getInt() != MAGIC
                || header.getInt() != BYTES - FRAME_HEADER_BYTES
                || header.getInt(BYTES - Integer.BYTES) != checksum(bytes)) {
            throw new DamagedBackupException("the data is corrupt or not part of a backup: its header is invalid");
        }
        byte version = header.get();
        if (version != VERSION) {
            throw new DamagedBackupException(
                    "the data has the format version " + version + ", but this release reads only version " + VERSION);
        }
        int iterations = header.getInt();
        if (iterations < 0 || iterations > ITERATIONS_MAX) {
            throw new DamagedBackupException("the header has an invalid PBKDF2 iteration count: " + iterations
                    + " (must be at most " + ITERATIONS_MAX + ")");
        }
        return new EnvelopeHeader(iterations, hex(header, SALT_BYTES), hex(header, CHECK_BYTES));
    }

    private static String hex(ByteBuffer header, int length) {
        byte[] bytes = new byte[length];
        header.get(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static int checksum(byte[] header) {
        CRC32C crc = new CRC32C();
        crc.update(header, 0, BYTES - Integer.BYTES);
        return (int) crc.getValue();
    }
}
