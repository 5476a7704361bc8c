package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.mvcc.KeyValue;
import java.sql.Connection;
import java.sql.SQLException;
import org.sqlite.SQLiteConnection;

/**
 * Accumulates the number of scanned rows and the sum of their checksums. Comparing both with the totals in the
 * database's {@code meta} table detects lost rows. Not thread-safe.
 */
public final class RecordSum {
    private long records;
    private long sum;

    public void add(long checksum) {
        records++;
        sum += checksum;
    }

    public void replace(long checksum, long by) {
        sum += by - checksum;
    }

    public long records() {
        return records;
    }

    public long sum() {
        return sum;
    }

    /**
     * Compares the accumulated row count and checksum sum with the totals stored in {@code meta}.
     *
     * @throws CorruptDatabaseException if rows are missing or unexpected
     */
    public void verify(PositionRow meta) {
        if (records != meta.records() || sum != meta.recordSum()) {
            throw new CorruptDatabaseException(
                    "the key-value database does not match the totals in its metadata: found " + records
                            + " records, expected " + meta.records()
                            + (records == meta.records() ? " with different checksums" : ""));
        }
    }

    /** Verifies every record and the totals, and passes each history row to {@code rows}. */
    public static void verifyRows(Connection connection, HeadScan.Visitor rows) throws SQLException {
        RecordSum sum = new RecordSum();
        new HistoryRowReader(connection).history(0, Revision.lastOf(Revision.MAIN_MAX), row -> {
            KeyValue kv = row.withValue();
            rows.head(
                    row.packed(),
                    kv.key(),
                    kv.createRevision(),
                    kv.version(),
                    kv.lease(),
                    kv.value().length(),
                    row.checksum());
            sum.add(row.checksum());
            return true;
        });
        SqliteLeases.load(connection, sum);
        SqliteRecords.load(connection, sum);
        sum.verify(MetaTable.read(connection));
    }

    /** Verifies every record and the totals, without reading the values of keys. */
    public static void verifyHeads(SQLiteConnection connection, PositionRow meta) throws SQLException {
        RecordSum sum = new RecordSum();
        HeadScan.visit(
                connection, (packed, key, createRevision, version, lease, valueLength, checksum) -> sum.add(checksum));
        SqliteLeases.load(connection, sum);
        SqliteRecords.load(connection, sum);
        sum.verify(meta);
    }
}
