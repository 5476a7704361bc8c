package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The lease table in SQLite. Used only by the apply thread; changes are part of the open transaction. */
public final class SqliteLeases {
    private final Writer writer;
    private final PreparedStatement insert;
    private final PreparedStatement delete;

    public SqliteLeases(Writer writer) throws SQLException {
        this.writer = writer;
        this.insert = prepareInsert(writer.connection());
        this.delete = writer.connection().prepareStatement("DELETE FROM lease WHERE id = ? RETURNING checksum");
    }

    public static PreparedStatement prepareInsert(Connection connection) throws SQLException {
        return connection.prepareStatement("INSERT INTO lease (id, ttl, remaining, checksum) VALUES (?, ?, ?, ?)");
    }

    /** Inserts a lease and returns its checksum. */
    public static long insert(PreparedStatement insert, Checksum checksum, Lease lease) throws SQLException {
        long stored = checksum(checksum, lease);
        insert.setLong(1, lease.id());
        insert.setLong(2, lease.ttlSeconds());
        insert.setLong(3, lease.remainingSeconds());
        insert.setLong(4, stored);
        insert.executeUpdate();
        return stored;
    }

    /** Loads and verifies all leases, sorted by id. */
    public static List<Lease> load(Connection connection, RecordSum sum) throws SQLException {
        Checksum checksum = new Checksum();
        List<Lease> leases = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT id, ttl, remaining, checksum FROM lease ORDER BY id")) {
            while (row.next()) {
                Lease lease = new Lease(row.getLong(1), row.getLong(2), row.getLong(3));
                if (row.getLong(4) != checksum(checksum, lease)) {
                    throw new CorruptDatabaseException("lease " + lease.id() + " fails its checksum");
                }
                sum.add(row.getLong(4));
                leases.add(lease);
            }
        }
        return leases;
    }

    /**
     * Clears the checkpointed remaining time of all leases, so that they restart with their full TTL.
     *
     * @param before accumulates the leases' old checksums
     * @param after accumulates their new checksums
     */
    public static void renewAll(Connection connection, RecordSum before, RecordSum after) throws SQLException {
        Checksum checksum = new Checksum();
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE lease SET remaining = 0, checksum = ? WHERE id = ?")) {
            for (Lease lease : load(connection, before)) {
                long renewed = checksum(checksum, new Lease(lease.id(), lease.ttlSeconds(), 0));
                update.setLong(1, renewed);
                update.setLong(2, lease.id());
                update.executeUpdate();
                after.add(renewed);
            }
        }
    }

    public void save(Lease lease) {
        writer.requireOpen();
        delete(lease.id());
        try {
            writer.added(insert(insert, writer.checksum(), lease), Long.BYTES);
        } catch (SQLException e) {
            throw StorageException.of("saving a lease", e);
        }
    }

    public void delete(long id) {
        writer.requireOpen();
        try {
            delete.setLong(1, id);
            try (ResultSet deleted = delete.executeQuery()) {
                if (deleted.next()) {
                    writer.removed(deleted.getLong(1));
                }
            }
        } catch (SQLException e) {
            throw StorageException.of("deleting a lease", e);
        }
    }

    private static long checksum(Checksum checksum, Lease lease) {
        return checksum.ofNumbers(lease.id(), lease.ttlSeconds(), lease.remainingSeconds());
    }
}
