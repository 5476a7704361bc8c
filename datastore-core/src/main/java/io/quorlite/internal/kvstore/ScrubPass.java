package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.table.HistoryRowReader;
import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.kvstore.table.SqliteLeases;
import io.quorlite.internal.kvstore.table.SqliteRecords;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.KeyValue;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * One pass of the background checksum scan (the scrub) over the records that the database had when the pass began. It
 * verifies each record's checksum, and in the end the totals in the {@code meta} table, which reveal a missing row. The
 * pass reads a limited number of rows at a time (a slice), and holds no transaction between slices. If a compaction
 * deletes a row that the pass has not read yet, the pass counts that row at the time of deletion.
 *
 * <p>Not thread-safe. A slice must not run during a step of a compaction.
 */
final class ScrubPass {
    private final SqliteDatabase<HistoryRowReader> database;
    private final PositionRow meta;
    private final RecordSum sum = new RecordSum();
    private long next; // the packed revision at which the scan continues
    private boolean complete = true; // false after a slice has skipped rows, such as a corrupt one

    ScrubPass(SqliteDatabase<HistoryRowReader> database) {
        this.database = database;
        try (Connection snapshot = database.openSnapshot()) {
            meta = MetaTable.read(snapshot);
            SqliteLeases.load(snapshot, sum);
            SqliteRecords.load(snapshot, sum);
        } catch (SQLException e) {
            throw StorageException.of("beginning a scrub of the database", e);
        }
    }

    /** Verifies the next rows; see {@link Store#verify}. */
    long slice(long from, int rowsMax, long bytesMax) {
        complete &= from == next;
        long[] used = new long[2]; // rows read and bytes read in this call
        next = from;
        database.readers().read(rows -> {
            rows.history(next, Revision.lastOf(meta.revision()), row -> {
                KeyValue keyValue = row.withValue();
                sum.add(row.checksum());
                next = row.packed() + 1;
                used[0]++;
                used[1] += keyValue.key().length() + keyValue.value().length();
                return used[0] < rowsMax && used[1] < bytesMax;
            });
            return true;
        });
        if (used[0] >= rowsMax || used[1] >= bytesMax) {
            return next;
        }
        if (complete) {
            sum.verify(meta);
        }
        return 0;
    }

    /**
     * Counts a row that a compaction deletes before this scan has read it, so that the row is not reported as missing.
     * {@code packed} is the row's main and sub revision, packed into one number.
     */
    void deleted(long packed, long checksum) {
        if (packed >= next && Revision.mainOf(packed) <= meta.revision()) {
            sum.add(checksum);
        }
    }
}
