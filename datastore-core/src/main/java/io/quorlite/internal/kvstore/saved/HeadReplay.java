package io.quorlite.internal.kvstore.saved;

import io.quorlite.internal.kvstore.table.HeadScan;
import io.quorlite.mvcc.Bytes;
import org.sqlite.SQLiteConnection;

/**
 * A filter that makes the saved index's heads (history rows without their values) match the database's rows. It skips
 * the heads of deleted rows. Before the first head, it scans the database for the rows that were written while the
 * store was too small for a saved index. Single use.
 */
final class HeadReplay implements HeadScan.Visitor {
    private final SQLiteConnection connection;
    private final long[] deleted;
    private final HeadScan.Visitor rows;
    private int nextDeleted;
    private long heads;
    private long last = -1;

    /** @param deleted the packed revisions of the deleted rows, sorted */
    HeadReplay(SQLiteConnection connection, long[] deleted, HeadScan.Visitor rows) {
        this.connection = connection;
        this.deleted = deleted;
        this.rows = rows;
    }

    @Override
    public void head(
            long packed, Bytes key, long createRevision, long version, long lease, int valueLength, long checksum) {
        if (heads++ == 0) {
            HeadScan.visit(connection, Long.MIN_VALUE, packed - 1, rows);
        }
        last = packed;
        while (nextDeleted < deleted.length && deleted[nextDeleted] < packed) {
            nextDeleted++;
        }
        if (nextDeleted == deleted.length || deleted[nextDeleted] != packed) {
            rows.head(packed, key, createRevision, version, lease, valueLength, checksum);
        }
    }

    /**
     * Returns the number of rows read from the saved index so far, including rows that were deleted from the database.
     */
    long heads() {
        return heads;
    }

    /**
     * Returns the packed revision just after the last row read from the saved index, or {@code Long.MIN_VALUE} if no
     * row was read.
     */
    long next() {
        return heads == 0 ? Long.MIN_VALUE : last + 1;
    }
}
