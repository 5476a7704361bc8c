package io.quorlite.internal.kvstore.file;

import io.quorlite.internal.kvstore.table.HistoryRow;
import io.quorlite.internal.kvstore.table.HistoryRowReader;
import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.kvstore.table.Schema;
import io.quorlite.internal.kvstore.table.SqliteLeases;
import io.quorlite.internal.kvstore.table.SqliteRecords;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Reads the data in a store file, such as a backup, or in one read transaction of a live database. Each record is
 * verified as it is read. Methods throw a {@link StorageException} if the file is unreadable or corrupt. Not
 * thread-safe.
 */
public final class StoreFileReader implements AutoCloseable {
    private final Connection connection;
    private final PositionRow meta;
    private Runnable afterClose = () -> {};

    private StoreFileReader(Connection connection) throws SQLException {
        this.connection = connection;
        Schema.check(connection);
        this.meta = MetaTable.read(connection);
    }

    /** Receives the versions of keys, in revision order. */
    @FunctionalInterface
    public interface Visitor {
        void version(Revision revision, KeyValue kv) throws IOException;
    }

    /** Opens a file that no member has open. */
    public static StoreFileReader open(Path file) {
        try {
            return of(DatabaseCopies.open(file));
        } catch (SQLException e) {
            throw StorageException.of("reading " + file, e);
        }
    }

    /** Takes ownership of a connection whose view of the data does not change. */
    public static StoreFileReader of(Connection connection) throws SQLException {
        try {
            return new StoreFileReader(connection);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Sets an action that runs once, after the connection is closed. */
    public void afterClose(Runnable action) {
        afterClose = action;
    }

    public StorePosition position() {
        return StorePosition.of(meta);
    }

    /** Returns all leases, sorted by id. */
    public List<Lease> leases() {
        try {
            return SqliteLeases.load(connection, new RecordSum());
        } catch (SQLException e) {
            throw StorageException.of("reading leases", e);
        }
    }

    /**
     * Returns the system records in the file. A backup contains only the records for users, roles, prefix quotas and
     * SQL databases.
     */
    public List<SystemRecord> records() {
        try {
            return SqliteRecords.load(connection, new RecordSum());
        } catch (SQLException e) {
            throw StorageException.of("reading system records", e);
        }
    }

    /**
     * Visits the whole history in revision order, including tombstones, and then verifies that no record is missing. At
     * or below the compacted revision it may include superseded versions that have not been deleted yet.
     */
    public void history(Visitor visitor) throws IOException {
        RecordSum sum = new RecordSum();
        try {
            new HistoryRowReader(connection).history(0, Revision.lastOf(Revision.MAIN_MAX), row -> {
                sum.add(row.checksum());
                visit(visitor, row);
                return true;
            });
            SqliteLeases.load(connection, sum);
            SqliteRecords.load(connection, sum);
            sum.verify(meta);
        } catch (SQLException e) {
            throw StorageException.of("reading the history", e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void visit(Visitor visitor, HistoryRow row) {
        try {
            visitor.version(Revision.unpack(row.packed()), row.withValue());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw StorageException.of("closing the key-value store file", e);
        } finally {
            Runnable action = afterClose;
            afterClose = () -> {};
            action.run();
        }
    }
}
