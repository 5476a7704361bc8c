package io.quorlite.internal.statemachine;

import io.quorlite.internal.lease.Lease;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.system.SystemRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A running hash of everything applied: each change is folded into the hash of all earlier changes. Replicas whose
 * hashes differ at the same applied index have diverged. It detects bugs and memory corruption, but is not
 * cryptographic. Not thread-safe.
 */
final class StateHash {
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int LEASE_SAVED = 3;
    private static final int LEASE_REVOKED = 4;
    private static final int COMPACTED = 5;
    private static final int RECORD_SAVED = 6;
    private static final int RECORD_DELETED = 7;
    private static final int STAGED = 8;
    private static final int STAGING_DROPPED = 9;
    private static final int COMMIT_GROUP = 10;

    private final CRC32C crc = new CRC32C();
    private final byte[] numbers = new byte[7 * Long.BYTES];
    private final ByteBuffer buffer = ByteBuffer.wrap(numbers);
    private long value;

    StateHash(long value) {
        this.value = value;
    }

    long value() {
        return value;
    }

    void events(List<KeyEvent> events) {
        for (KeyEvent event : events) {
            event(event);
        }
    }

    void leaseSaved(Lease lease) {
        fold(LEASE_SAVED, lease.id(), lease.ttlSeconds(), lease.remainingSeconds());
    }

    void leaseRevoked(long leaseId) {
        fold(LEASE_REVOKED, leaseId, 0, 0);
    }

    void compacted(long revision) {
        fold(COMPACTED, revision, 0, 0);
    }

    void staged(Staging staging) {
        fold(STAGED, staging.id(), staging.hash(), staging.revision());
    }

    void stagingDropped(long id) {
        fold(STAGING_DROPPED, id, 0, 0);
    }

    void commitGroup(long database, long sequence, long resultHash) {
        fold(COMMIT_GROUP, database, sequence, resultHash);
    }

    void recordSaved(SystemRecord record) {
        record(RECORD_SAVED, record.version(), record.name(), record.value().unsafeArray());
    }

    void recordDeleted(String name) {
        record(RECORD_DELETED, 0, name, new byte[0]);
    }

    private void record(int kind, long version, String name, byte[] value) {
        byte[] nameBytes = name.getBytes(StandardCharsets.US_ASCII);
        crc.reset();
        buffer.clear().putLong(kind).putLong(version).putInt(nameBytes.length);
        crc.update(numbers, 0, buffer.position());
        crc.update(nameBytes);
        crc.update(value);
        mix();
    }

    private void event(KeyEvent event) {
        KeyValue kv = event.kv();
        crc.reset();
        // The key length delimits key and value; all other fields have a fixed width.
        buffer.clear()
                .putLong(kv.isTombstone() ? DELETE : PUT)
                .putLong(kv.modRevision())
                .putInt(event.sub())
                .putInt(kv.key().length())
                .putLong(kv.createRevision())
                .putLong(kv.version())
                .putLong(kv.lease());
        crc.update(numbers, 0, buffer.position());
        crc.update(kv.key().unsafeArray());
        crc.update(kv.value().unsafeArray());
        mix();
    }

    private void fold(int kind, long first, long second, long third) {
        crc.reset();
        buffer.clear().putLong(kind).putLong(first).putLong(second).putLong(third);
        crc.update(numbers, 0, buffer.position());
        mix();
    }

    private void mix() {
        value = chained(value, crc.getValue());
    }

    /**
     * Combines the cumulative hash {@code value} with a change's checksum, using the SplitMix64 finalizer (Steele, Lea,
     * Flood 2014).
     */
    static long chained(long value, long checksum) {
        long z = (value ^ checksum) + 0x9e3779b97f4a7c15L;
        z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}
