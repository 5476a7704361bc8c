package io.quorlite.internal.kvstore.table;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.system.SystemRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Computes the checksums of stored records. Not thread-safe, because it has a scratch buffer; each connection has its
 * own instance.
 *
 * <p>A history row's checksum packs two CRC-32C values into one number, so that a scan can verify rows without reading
 * their values:
 *
 * <pre>
 *   63                            32 31                             0
 *  +--------------------------------+--------------------------------+
 *  | head: all columns but the value,|            value               |
 *  |       and the value's CRC       |                                |
 *  +--------------------------------+--------------------------------+
 * </pre>
 */
public final class Checksum {
    private static final int HEAD_BYTES = 4 * Long.BYTES + Integer.BYTES;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
    private final ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES);

    /** Returns the checksum of a history row. */
    public long ofRow(long packed, KeyValue kv) {
        return ofRow(packed, kv.key(), kv.createRevision(), kv.version(), kv.lease(), ofValue(kv.value()));
    }

    /** Returns the checksum of a history row whose value has the CRC {@code valueCrc}, the checksum's lower half. */
    public long ofRow(long packed, Bytes key, long createRevision, long version, long lease, int valueCrc) {
        return join(ofHead(packed, key, createRevision, version, lease, valueCrc), valueCrc);
    }

    /** Returns whether all columns of a row except the value match the stored checksum. */
    boolean headMatches(long stored, long packed, KeyValue kv) {
        return headMatches(stored, packed, kv.key(), kv.createRevision(), kv.version(), kv.lease());
    }

    boolean headMatches(long stored, long packed, Bytes key, long createRevision, long version, long lease) {
        return (int) (stored >>> 32) == ofHead(packed, key, createRevision, version, lease, (int) stored);
    }

    boolean valueMatches(long stored, Bytes value) {
        return (int) stored == ofValue(value);
    }

    /** Returns the checksum of a record that consists only of numbers. */
    public long ofNumbers(long... record) {
        crc.reset();
        for (long number : record) {
            numbers.clear().putLong(number);
            crc.update(numbers.array());
        }
        return crc.getValue();
    }

    /** Returns a non-negative checksum of a system record. */
    public long ofRecord(SystemRecord record) {
        byte[] name = record.name().getBytes(StandardCharsets.UTF_8);
        crc.reset();
        crc.update(numbers.clear().putLong(name.length).array());
        crc.update(name);
        crc.update(numbers.clear().putLong(record.version()).array());
        crc.update(record.value().unsafeArray());
        return crc.getValue();
    }

    private int ofValue(Bytes value) {
        crc.reset();
        crc.update(value.unsafeArray());
        return (int) crc.getValue();
    }

    private int ofHead(long packed, Bytes key, long createRevision, long version, long lease, int valueCrc) {
        head.clear()
                .putLong(packed)
                .putLong(createRevision)
                .putLong(version)
                .putLong(lease)
                .putInt(valueCrc);
        crc.reset();
        crc.update(head.array());
        crc.update(key.unsafeArray());
        return (int) crc.getValue();
    }

    private static long join(int head, int value) {
        return ((long) head << 32) | (value & 0xffff_ffffL);
    }
}
