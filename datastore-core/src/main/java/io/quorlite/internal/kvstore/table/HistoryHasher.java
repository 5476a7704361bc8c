package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.KeyValue;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Hashes the history rows that all members with the same compacted revision must have, whether or not they have already
 * deleted the superseded rows. These are all rows above the compacted revision, and the rows at or below it that
 * compaction keeps. Each row is verified and then contributes its checksum. Single use, not thread-safe.
 */
public final class HistoryHasher {
    private final Newest newest;
    private final long compacted;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);

    /**
     * A test of whether a history row is its key's newest version at or below the compacted revision, which compaction
     * keeps. Called for rows in revision order.
     */
    public interface Newest {
        boolean isNewest(HistoryRow row);
    }

    public HistoryHasher(Newest newest, long compacted) {
        this.newest = newest;
        this.compacted = compacted;
    }

    public static HistoryHasher by(KeyIndex index, long compacted) {
        long limit = KeyIndex.limitOf(compacted);
        return new HistoryHasher(row -> Math.abs(index.floor(row.head().key(), limit)) == row.packed(), compacted);
    }

    public int hash(HistoryRows rows, long revision) {
        rows.history(0, Revision.lastOf(revision), row -> {
            if (isKept(row)) {
                add(row);
            }
            return true;
        });
        return (int) crc.getValue();
    }

    private boolean isKept(HistoryRow row) {
        KeyValue kv = row.head();
        if (kv.modRevision() > compacted) {
            return true;
        }
        return newest.isNewest(row) && (!kv.isTombstone() || kv.modRevision() == compacted);
    }

    private void add(HistoryRow row) {
        row.withValue(); // called only to verify the value's checksum
        number.clear().putLong(row.checksum());
        crc.update(number.array());
    }
}
