package io.quorlite.agent.data.keys;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * The newest version of each key, and the TTLs of leases, in a temporary SQLite database. Backups and snapshots store
 * versions in revision order; replaying the versions here gives a {@link KeyReader} in constant memory. SQLite unlinks
 * the database's file while it is open, so the file disappears even if the process crashes. Not thread-safe.
 */
public final class SortedKeys implements AutoCloseable {
    private static final String PRIVATE = "jdbc:sqlite:file:?mode=rwc";
    private static final int CACHE_KIB = 32 << 10;

    private static final String SCHEMA = """
            CREATE TABLE keys (key BLOB UNIQUE, created, modified, version, lease, value BLOB);
            CREATE TABLE leases (id INTEGER PRIMARY KEY, ttl)""";

    private final Function<SQLException, RuntimeException> failure;
    private final Connection connection;
    private final PreparedStatement put;
    private final PreparedStatement remove;
    private final PreparedStatement get;
    private final PreparedStatement putLease;
    private final PreparedStatement getLease;

    private SortedKeys(Connection connection, Function<SQLException, RuntimeException> failure) throws SQLException {
        this.failure = failure;
        this.connection = connection;
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(
                    "PRAGMA journal_mode = OFF; PRAGMA cache_size = -" + CACHE_KIB + "; PRAGMA temp_store = FILE");
            connection.setAutoCommit(false);
            statement.executeUpdate(SCHEMA);
            put = connection.prepareStatement("REPLACE INTO keys VALUES (?, ?, ?, ?, ?, ?)");
            remove = connection.prepareStatement("DELETE FROM keys WHERE key = ?");
            get = connection.prepareStatement("SELECT * FROM keys WHERE key = ?");
            putLease = connection.prepareStatement("REPLACE INTO leases VALUES (?, ?)");
            getLease = connection.prepareStatement("SELECT ttl FROM leases WHERE id = ?");
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Opens an empty set.
     *
     * @param failure converts an error of the database, usually a full disk, to the exception that all methods throw
     */
    public static SortedKeys open(Function<SQLException, RuntimeException> failure) {
        SQLiteConfig config = new SQLiteConfig();
        config.setGetGeneratedKeys(false); // otherwise the driver runs an extra query after each insert
        try {
            return new SortedKeys(config.createConnection(PRIVATE), failure);
        } catch (SQLException e) {
            throw failure.apply(e);
        }
    }

    /** Adds a version of a key. A later version supersedes an earlier one, and a tombstone removes the key. */
    public void add(KeyValue kv) {
        try {
            PreparedStatement change = kv.isTombstone() ? remove : put;
            change.setBytes(1, kv.key().unsafeArray());
            if (!kv.isTombstone()) {
                change.setLong(2, kv.createRevision());
                change.setLong(3, kv.modRevision());
                change.setLong(4, kv.version());
                change.setLong(5, kv.lease());
                change.setBytes(6, kv.value().unsafeArray());
            }
            change.executeUpdate();
        } catch (SQLException e) {
            throw failure.apply(e);
        }
    }

    public void addLease(long id, long ttlSeconds) {
        try {
            putLease.setLong(1, id);
            putLease.setLong(2, ttlSeconds);
            putLease.executeUpdate();
        } catch (SQLException e) {
            throw failure.apply(e);
        }
    }

    /** Returns the TTL in seconds that {@link #addLease} recorded, or an empty result for an unknown lease. */
    public OptionalLong leaseTtl(long id) {
        try {
            getLease.setLong(1, id);
            try (ResultSet row = getLease.executeQuery()) {
                return row.next() ? OptionalLong.of(row.getLong(1)) : OptionalLong.empty();
            }
        } catch (SQLException e) {
            throw failure.apply(e);
        }
    }

    /** Returns the newest version of a key, or null if the key does not exist. */
    public @Nullable KeyValue get(Bytes key) {
        try {
            get.setBytes(1, key.unsafeArray());
            try (ResultSet row = get.executeQuery()) {
                return row.next() ? keyValue(row) : null;
            }
        } catch (SQLException e) {
            throw failure.apply(e);
        }
    }

    /** Opens a reader of the keys with {@code prefix}. The reader reports {@code revision} as its revision. */
    public KeyReader read(Bytes prefix, long revision) {
        try {
            PreparedStatement select = connection.prepareStatement("SELECT * FROM keys WHERE key >= ? ORDER BY key");
            select.setBytes(1, prefix.unsafeArray());
            return reader(select, select.executeQuery(), prefix, revision);
        } catch (SQLException e) {
            throw failure.apply(e);
        }
    }

    private KeyReader reader(Statement select, ResultSet rows, Bytes prefix, long revision) {
        return new KeyReader() {
            @Override
            public long revision() {
                return revision;
            }

            @Override
            public @Nullable KeyValue next() {
                try {
                    return rows.next() && bytes(rows, 1).startsWith(prefix) ? keyValue(rows) : null;
                } catch (SQLException e) {
                    throw failure.apply(e);
                }
            }

            @Override
            public void close() {
                try {
                    select.close();
                } catch (SQLException e) {
                    throw failure.apply(e);
                }
            }
        };
    }

    /** Reads a row that has the columns of the table {@code keys}. */
    private static KeyValue keyValue(ResultSet row) throws SQLException {
        return new KeyValue(
                bytes(row, 1), bytes(row, 6), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5));
    }

    /** Reads a BLOB column without copying it. The SQLite driver returns null for an empty BLOB. */
    public static Bytes bytes(ResultSet row, int column) throws SQLException {
        byte[] bytes = row.getBytes(column);
        return bytes == null ? Bytes.EMPTY : Bytes.wrap(bytes);
    }

    /**
     * Returns the connection to the temporary database, in which callers can create their own tables for data that is
     * as large as the key set.
     */
    public Connection connection() {
        return connection;
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw failure.apply(e);
        }
    }
}
