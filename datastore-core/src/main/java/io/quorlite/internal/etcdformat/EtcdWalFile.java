package io.quorlite.internal.etcdformat;

import io.quorlite.backup.DamagedBackupException;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one file of etcd's WAL, and verifies their checksums. Not thread-safe.
 *
 * <pre>
 * frame   length (8, little-endian) | record | padding to a multiple of 8 bytes
 *         bits 0 to 55 are the record's length; if bit 63 is set, bits 56 to 58 are the padding's length
 * record  1 type, 2 CRC-32C of the data of all records so far, including earlier files, 3 data
 * </pre>
 *
 * A length of 0 marks the start of preallocated space.
 */
final class EtcdWalFile implements Closeable {
    static final int METADATA = 1;
    static final int ENTRY = 2;
    static final int HARD_STATE = 3;
    static final int CHECKSUM = 4;
    static final int SNAPSHOT = 5;

    /**
     * The size limit of a WAL record, so that a corrupt length cannot exhaust the heap. It is far more than etcd
     * accepts in one request.
     */
    private static final int RECORD_BYTES_MAX = 64 << 20;

    private static final int SECTOR_BYTES = 512;
    private static final int[] CRC_TABLE = crcTable();

    private final Path file;
    private final InputStream in;
    private final boolean mayBeTorn;
    private long offset;
    private int crc;

    /** A verified record. */
    @SuppressWarnings("ArrayRecordComponent") // records are never compared with equals()
    record WalRecord(long type, int crc, byte[] data) {}

    /**
     * Opens a file.
     *
     * @param crc the checksum at the end of the previous file; 0 if that file was not read
     * @param mayBeTorn whether a crash may have left the last record incomplete
     */
    EtcdWalFile(Path file, int crc, boolean mayBeTorn) throws IOException {
        this.file = file;
        this.in = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
        this.crc = crc;
        this.mayBeTorn = mayBeTorn;
    }

    /**
     * Returns the next record, or null after the last complete record.
     *
     * @throws DamagedBackupException if the record is corrupt
     */
    @Nullable WalRecord next() throws IOException {
        byte[] header = in.readNBytes(Long.BYTES);
        if (header.length < Long.BYTES) {
            return header.length == 0 ? null : torn("is truncated");
        }
        long frame = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).getLong();
        if (frame == 0) {
            return null;
        }
        long length = frame & ~(0xffL << 56);
        int padding = frame < 0 ? (int) (frame >>> 56) & 7 : 0;
        if (length > RECORD_BYTES_MAX || (length + padding) % Long.BYTES != 0) {
            throw corrupt("has an invalid length");
        }
        byte[] bytes = in.readNBytes((int) length);
        if (bytes.length < length || in.readNBytes(padding).length < padding) {
            return torn("is truncated");
        }
        WalRecord record = verified(bytes);
        if (record == null) {
            if (!hasUnwrittenSector(bytes)) {
                throw corrupt("does not match its checksum");
            }
            return torn("is partly zeroed");
        }
        crc = record.crc();
        offset += Long.BYTES + length + padding;
        return record;
    }

    /** Returns the checksum after the last record that was read. */
    int crc() {
        return crc;
    }

    /** Returns the record, or null if it is malformed or its checksum does not match. */
    private @Nullable WalRecord verified(byte[] bytes) {
        long type = 0;
        int stated = 0;
        byte[] data = {};
        try {
            ProtoReader fields = new ProtoReader(bytes);
            for (int field = fields.next(); field != 0; field = fields.next()) {
                switch (field) {
                    case 1 -> type = fields.number();
                    case 2 -> stated = (int) fields.number();
                    case 3 -> data = fields.bytes();
                    default -> {}
                }
            }
        } catch (DamagedBackupException malformed) {
            return null;
        }
        boolean startsChain = type == CHECKSUM && offset == 0 && crc == 0;
        return startsChain || stated == extend(crc, data) ? new WalRecord(type, stated, data) : null;
    }

    /** Returns whether the record's part in some disk sector is all zeros, which is what a torn write leaves. */
    private boolean hasUnwrittenSector(byte[] bytes) {
        boolean zeros = true;
        for (int i = 0; i < bytes.length; i++) {
            zeros &= bytes[i] == 0;
            if (i == bytes.length - 1 || (offset + Long.BYTES + i + 1) % SECTOR_BYTES == 0) {
                if (zeros) {
                    return true;
                }
                zeros = true;
            }
        }
        return false;
    }

    private @Nullable WalRecord torn(String problem) throws DamagedBackupException {
        if (!mayBeTorn) {
            throw corrupt(problem);
        }
        return null;
    }

    private DamagedBackupException corrupt(String problem) {
        return new DamagedBackupException("the record at offset " + offset + " of " + file + " " + problem);
    }

    /** Continues a CRC-32C. The JDK's class cannot start from a given value. */
    static int extend(int crc, byte[] data) {
        int state = ~crc;
        for (byte each : data) {
            state = CRC_TABLE[(state ^ each) & 0xff] ^ (state >>> 8);
        }
        return ~state;
    }

    private static int[] crcTable() {
        int[] table = new int[256];
        for (int i = 0; i < table.length; i++) {
            int value = i;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                value = (value >>> 1) ^ ((value & 1) == 0 ? 0 : 0x82f63b78);
            }
            table[i] = value;
        }
        return table;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
