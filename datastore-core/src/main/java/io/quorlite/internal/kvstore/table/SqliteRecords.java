package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.system.SystemRecord;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The SQLite table of system records. Used only by the apply thread; changes are part of the open transaction. */
public final class SqliteRecords {
    private static final String INSERT = "INSERT INTO system (name, version, checksum, value) VALUES (?, ?, ?, ?)";

    private final Writer writer;
    private final PreparedStatement insert;
    private final PreparedStatement delete;

    public SqliteRecords(Writer writer) throws SQLException {
        this.writer = writer;
        this.insert = writer.connection().prepareStatement(INSERT);
        this.delete = writer.connection().prepareStatement("DELETE FROM system WHERE name = ? RETURNING checksum");
    }

    /**
     * Loads and verifies all system records, sorted by name. Returns an empty list if the database's schema version has
     * no table for them.
     */
    public static List<SystemRecord> load(Connection connection, RecordSum sum) throws SQLException {
        List<SystemRecord> records = new ArrayList<>();
        if (!Schema.hasSystemRecords(Schema.check(connection))) {
            return records;
        }
        Checksum checksum = new Checksum();
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT name, version, checksum, value FROM system ORDER BY name")) {
            while (row.next()) {
                SystemRecord record = new SystemRecord(row.getString(1), HistoryRow.bytes(row, 4), row.getLong(2));
                if (row.getLong(3) != checksum.ofRecord(record)) {
                    throw new CorruptDatabaseException(
                            "system record " + record.name() + " in the cluster metadata fails its checksum");
                }
                sum.add(row.getLong(3));
                records.add(record);
            }
        }
        return records;
    }

    /** Inserts records whose names do not exist in the database yet. */
    public static void insert(Connection connection, List<SystemRecord> records, RecordSum sum) throws SQLException {
        Checksum checksums = new Checksum();
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            for (SystemRecord record : records) {
                long checksum = checksums.ofRecord(record);
                insert(insert, record, checksum);
                sum.add(checksum);
            }
        }
    }

    private static void insert(PreparedStatement insert, SystemRecord record, long checksum) throws SQLException {
        insert.setString(1, record.name());
        insert.setLong(2, record.version());
        insert.setLong(3, checksum);
        insert.setBytes(4, record.value().unsafeArray());
        insert.executeUpdate();
    }

    public void save(SystemRecord record) {
        delete(record.name());
        try {
            long checksum = writer.checksum().ofRecord(record);
            insert(insert, record, checksum);
            writer.added(checksum, record.name().length() + record.value().length());
        } catch (SQLException e) {
            throw StorageException.of("saving a system record", e);
        }
    }

    public void delete(String name) {
        Long former = remove(name);
        if (former != null) {
            writer.removed(former);
        }
    }

    /** Deletes a system record. Returns the deleted record's checksum, or null if there was no such record. */
    private @Nullable Long remove(String name) {
        writer.requireOpen();
        try {
            delete.setString(1, name);
            try (ResultSet deleted = delete.executeQuery()) {
                return deleted.next() ? deleted.getLong(1) : null;
            }
        } catch (SQLException e) {
            throw StorageException.of("deleting a system record", e);
        }
    }
}
