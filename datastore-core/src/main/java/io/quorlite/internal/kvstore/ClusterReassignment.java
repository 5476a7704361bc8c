package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.table.Checksum;
import io.quorlite.internal.kvstore.table.HistoryRowReader;
import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.kvstore.table.SqliteRecords;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.system.DatabaseBackup;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.sqlite.SQLiteConnection;

/** Reassigns the database file of a stopped member to another cluster. Stateless. */
public final class ClusterReassignment {
    private ClusterReassignment() {}

    /**
     * Verifies a key-value database's checksums as a member does at startup, then sets its cluster id and syncs the
     * file to disk. Unlike a member, builds no in-memory key index, because this runs in a CLI command with a smaller
     * heap.
     *
     * @param file a database to which this process has exclusive access
     * @throws io.quorlite.internal.storage.sqlite.CorruptDatabaseException if any record that is read is corrupt
     */
    public static StorePosition reassign(Path file, long clusterId) throws IOException {
        SqliteDatabase<HistoryRowReader> database = SqliteStore.openLoaded(file, 1);
        StorePosition position;
        try {
            position = reassign(database.writer(), clusterId);
        } catch (SQLException e) {
            database.abandon();
            throw StorageException.of("changing the cluster ID of " + file, e);
        } catch (RuntimeException e) {
            database.abandon();
            throw e;
        }
        database.close();
        return position;
    }

    private static StorePosition reassign(SQLiteConnection connection, long clusterId) throws SQLException {
        PositionRow meta = MetaTable.read(connection);
        RecordSum.verifyHeads(connection, meta);
        if (meta.clusterId() != clusterId) {
            meta = meta.ofCluster(clusterId);
            try (PreparedStatement write = MetaTable.prepareWrite(connection)) {
                MetaTable.write(write, new Checksum(), meta);
            }
        }
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA wal_checkpoint(TRUNCATE)"); // also syncs the file
        }
        return StorePosition.of(meta);
    }

    /**
     * Returns, by SQL database id, how many commit groups each database has applied, according to the system records in
     * the key-value database {@code file}. A new SQL database has 0.
     */
    public static SortedMap<Long, Long> commitGroupCounts(Path file) {
        List<SystemRecord> records = StoreFile.records(file);
        TreeMap<Long, Long> groupCounts = new TreeMap<>();
        DatabaseBackup.names(records).keySet().forEach(id -> groupCounts.put(id, 0L));
        groupCounts.putAll(DatabaseBackup.commitGroupCounts(records));
        return groupCounts;
    }

    /**
     * Overwrites, in the key-value database {@code file}, the system records that count each SQL database's commit
     * groups. The map's keys are database ids; other databases are not affected.
     */
    public static void setCommitGroupCounts(Path file, Map<Long, Long> groupCounts) throws IOException {
        if (groupCounts.isEmpty()) {
            return;
        }
        try (Connection connection = DatabaseCopies.openDurably(file)) {
            connection.setAutoCommit(false);
            List<SystemRecord> counts = new ArrayList<>();
            groupCounts.forEach(
                    (id, count) -> counts.add(new SystemRecord(DatabaseRecord.countOf(id), Bytes.EMPTY, count)));
            Set<String> names = counts.stream().map(SystemRecord::name).collect(Collectors.toSet());
            RecordSum before = new RecordSum();
            RecordSum after = new RecordSum();
            Checksum checksum = new Checksum();
            try (PreparedStatement delete = connection.prepareStatement("DELETE FROM system WHERE name = ?")) {
                for (SystemRecord record : SqliteRecords.load(connection, new RecordSum())) {
                    if (names.contains(record.name())) {
                        before.add(checksum.ofRecord(record));
                        delete.setString(1, record.name());
                        delete.executeUpdate();
                    }
                }
            }
            SqliteRecords.insert(connection, counts, after);
            PositionRow meta = MetaTable.read(connection);
            try (PreparedStatement write = MetaTable.prepareWrite(connection)) {
                MetaTable.write(
                        write,
                        checksum,
                        meta.withRecords(
                                meta.records() - before.records() + after.records(),
                                meta.recordSum() - before.sum() + after.sum()));
            }
            connection.commit();
        } catch (SQLException e) {
            throw StorageException.of("updating the commit group counts of the SQL databases in " + file, e);
        }
    }
}
