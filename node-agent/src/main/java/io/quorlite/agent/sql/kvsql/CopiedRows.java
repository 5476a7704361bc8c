package io.quorlite.agent.sql.kvsql;

import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * Inserts revisions of etcd keys as rows into a local SQLite table, which {@code sql --kv} then queries. Not
 * thread-safe.
 */
final class CopiedRows implements KeyVersions.Visitor, AutoCloseable {
    private final PreparedStatement insert;
    private final PreparedStatement delete;
    private final boolean newestOnly;
    private final CopyTracker copying;

    private CopiedRows(Connection connection, String table, boolean newestOnly, CopyTracker copying)
            throws SQLException {
        this.insert = connection.prepareStatement("INSERT OR REPLACE INTO " + table + " VALUES (?, ?, ?, ?, ?, ?)");
        this.delete = connection.prepareStatement("DELETE FROM " + table + " WHERE key = ?");
        this.newestOnly = newestOnly;
        this.copying = copying;
    }

    /**
     * Creates a writer that keeps only the newest version of each etcd key: a later version replaces the key's row, and
     * a deletion removes it. The table must have a unique index on the key.
     */
    static CopiedRows newestOf(Connection connection, String table, CopyTracker copying) throws SQLException {
        return new CopiedRows(connection, table, true, copying);
    }

    static CopiedRows allOf(Connection connection, String table, CopyTracker copying) throws SQLException {
        return new CopiedRows(connection, table, false, copying);
    }

    @Override
    public void version(KeyValue kv) throws IOException {
        try {
            if (kv.isTombstone() && newestOnly) {
                set(delete, 1, kv.key());
                delete.executeUpdate();
                return;
            }
            set(insert, 1, kv.key());
            if (kv.isTombstone()) {
                insert.setObject(2, null);
            } else {
                set(insert, 2, kv.value());
            }
            insert.setLong(3, kv.createRevision());
            insert.setLong(4, kv.modRevision());
            insert.setLong(5, kv.version());
            insert.setLong(6, kv.lease());
            insert.executeUpdate();
        } catch (SQLException e) {
            throw new IOException("cannot copy a key: " + e.getMessage(), e);
        }
        copying.add(kv.key().length() + (long) kv.value().length());
    }

    @Override
    public void checkCancelled() {
        copying.requireNotCancelled();
    }

    /**
     * Binds bytes as TEXT if they are valid UTF-8, so that they can be displayed, compared and searched, and otherwise
     * as a BLOB. Data with a NUL byte is bound as a BLOB, because SQLite treats NUL as the end of a string.
     */
    private static void set(PreparedStatement statement, int index, Bytes bytes) throws SQLException {
        byte[] array = bytes.unsafeArray();
        for (byte one : array) {
            if (one == 0) {
                statement.setBytes(index, array);
                return;
            }
        }
        try {
            statement.setString(
                    index,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(array))
                            .toString());
        } catch (CharacterCodingException e) {
            statement.setBytes(index, array);
        }
    }

    @Override
    public void close() throws SQLException {
        try (insert) {
            delete.close();
        }
    }
}
