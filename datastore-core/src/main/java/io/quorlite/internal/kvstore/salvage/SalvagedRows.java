package io.quorlite.internal.kvstore.salvage;

import io.quorlite.internal.kvstore.file.StoreFileWriter;
import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The history rows of a corrupt database, sorted in a temporary SQLite file. A row whose value is lost has NULL there.
 * Not thread-safe.
 */
final class SalvagedRows implements AutoCloseable {
    private final Connection connection;
    private final PreparedStatement insert;

    SalvagedRows(Path scratch) throws SQLException {
        connection = DatabaseCopies.openForChange(scratch);
        connection.setAutoCommit(false);
        execute(
                "CREATE TABLE found (packed INTEGER PRIMARY KEY, key, created, version, lease, checksum, from_index, value)");
        execute("CREATE INDEX by_key ON found (key, packed)");
        // A second copy of a row can only add the value. A head that contradicts a row marks it with -1.
        insert = connection.prepareStatement(
                "INSERT INTO found VALUES (?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET value = coalesce(value, excluded.value), from_index = -(checksum != excluded.checksum) WHERE value IS NULL OR checksum != excluded.checksum");
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    void add(RecordScan.Row row, boolean fromIndex) {
        try {
            insert.setLong(1, row.packed());
            insert.setBytes(2, row.kv().key().unsafeArray());
            insert.setLong(3, row.kv().createRevision());
            insert.setLong(4, row.kv().version());
            insert.setLong(5, row.kv().lease());
            insert.setLong(6, row.checksum());
            insert.setBoolean(7, fromIndex);
            insert.setBytes(8, row.valueIntact() ? row.kv().value().unsafeArray() : null);
            insert.executeUpdate();
        } catch (SQLException e) {
            throw StorageException.of("sorting the salvaged rows", e);
        }
    }

    /**
     * Adds the missing rows that the saved index names, without their values, and adds their checksums to {@code sum}.
     */
    void addHeads(SavedIndex index, PositionRow meta, RecordSum sum) throws IOException, SQLException {
        index.visitUnverified((packed, key, created, version, lease, length, checksum) -> add(
                new RecordScan.Row(
                        packed,
                        new KeyValue(key, Bytes.EMPTY, created, Revision.mainOf(packed), version, lease),
                        checksum,
                        length == 0),
                true));
        boolean foreign = SqliteDatabase.queryLong(connection, "SELECT count(*) FROM found WHERE from_index < 0") > 0;
        long compacted = Math.max(0, meta.compactRevision());
        execute("DELETE FROM found AS head WHERE from_index = 1 AND (" + foreign + " OR packed > "
                + Revision.lastOf(meta.revision()) + " OR (version = 0 AND packed < " + Revision.firstOf(compacted)
                + ") OR EXISTS (SELECT 1 FROM found WHERE key = head.key AND packed > head.packed AND packed <= "
                + Revision.lastOf(compacted) + "))");
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT checksum FROM found WHERE from_index = 1")) {
            while (row.next()) {
                sum.add(row.getLong(1));
            }
        }
    }

    /** Returns the ranges of revisions after {@code compacted} that visibly lack a row, as first and last revisions. */
    SortedMap<Long, Long> gaps(long compacted, long revision) throws SQLException {
        SortedMap<Long, Long> gaps = new TreeMap<>();
        long previous = Revision.lastOf(Math.max(1, compacted));
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT packed FROM found WHERE packed > " + previous
                        + " AND packed <= " + Revision.lastOf(revision) + " UNION ALL SELECT "
                        + Revision.firstOf(revision + 1) + " ORDER BY 1")) {
            while (row.next()) {
                long packed = row.getLong(1);
                long next = Revision.mainOf(previous) + 1;
                if (packed != previous + 1 && packed != Revision.firstOf(next)) {
                    long last = Revision.mainOf(packed - 1);
                    gaps.put(Math.min(next, last), last);
                }
                previous = packed;
            }
        }
        return gaps;
    }

    /**
     * Writes the version of each key at {@code revision}. Returns the keys whose value is lost, with their revisions.
     * They get an empty value if {@code keepsLost}, and are omitted otherwise.
     */
    SortedMap<Bytes, Long> writeNewest(StoreFileWriter store, long revision, boolean keepsLost) throws SQLException {
        SortedMap<Bytes, Long> lost = new TreeMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT packed, key, created, version, lease, value FROM found AS one WHERE version > 0 AND packed = (SELECT max(packed) FROM found WHERE key = one.key AND packed <= "
                                + Revision.lastOf(revision) + ") ORDER BY packed")) {
            while (row.next()) {
                Revision at = Revision.unpack(row.getLong(1));
                Bytes key = Bytes.wrap(row.getBytes(2));
                byte[] value = row.getBytes(6);
                if (value == null) {
                    lost.put(key, at.main());
                    if (!keepsLost) {
                        continue;
                    }
                }
                store.version(
                        at,
                        new KeyValue(
                                key,
                                value == null ? Bytes.EMPTY : Bytes.wrap(value),
                                row.getLong(3),
                                at.main(),
                                row.getLong(4),
                                row.getLong(5)));
            }
        }
        return lost;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
