package io.quorlite.agent.data.migration;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.etcdformat.EtcdReader;
import io.quorlite.internal.lease.Lease;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * An import source that reads an etcd snapshot file. The file holds all changes in revision order, so they are replayed
 * into a temporary SQLite database to get the final values in key order. SQLite unlinks that database's file while it
 * is open, so the file disappears even if this process crashes.
 */
final class EtcdSnapshotSource implements CopySource {
    private static final String TEMP_DATABASE_URL = "jdbc:sqlite:";

    private final Path file;
    private final Bytes prefix;
    private final Connection sorted;
    /** The snapshot's revision; 0 until the file has been read. */
    private long revision;

    EtcdSnapshotSource(Path file, Bytes prefix) {
        this.file = file;
        this.prefix = prefix;
        try {
            this.sorted = DriverManager.getConnection(TEMP_DATABASE_URL);
        } catch (SQLException e) {
            throw sortFailure(e);
        }
    }

    private long sort() {
        try (EtcdReader snapshot = EtcdReader.open(file);
                Statement statement = sorted.createStatement()) {
            statement.execute("PRAGMA journal_mode = OFF");
            sorted.setAutoCommit(false);
            statement.execute("CREATE TABLE lease (id INTEGER PRIMARY KEY, ttl INTEGER)");
            statement.execute("CREATE TABLE kv (key BLOB UNIQUE, value BLOB, attached INTEGER, revision INTEGER)");
            try (PreparedStatement lease = sorted.prepareStatement("INSERT INTO lease VALUES (?, ?)");
                    PreparedStatement put = sorted.prepareStatement("INSERT OR REPLACE INTO kv VALUES (?, ?, ?, ?)");
                    PreparedStatement delete = sorted.prepareStatement("DELETE FROM kv WHERE key = ?")) {
                snapshot.leases(each -> add(lease, each));
                return snapshot.history((revision, kv) -> {
                    if (kv.key().startsWith(prefix)) {
                        apply(kv, put, delete);
                    }
                });
            }
        } catch (DamagedBackupException e) {
            throw new AgentException(
                    ExitCode.CORRUPTION, "DAMAGED_SNAPSHOT", file + " cannot be used: " + e.getMessage() + ".", "");
        } catch (IOException e) {
            throw new AgentException(ExitCode.INTERNAL_ERROR, file + " cannot be read: " + e.getMessage());
        } catch (SQLException e) {
            throw sortFailure(e);
        }
    }

    private void add(PreparedStatement insert, Lease lease) {
        try {
            insert.setLong(1, lease.id());
            insert.setLong(2, lease.ttlSeconds());
            insert.executeUpdate();
        } catch (SQLException e) {
            throw sortFailure(e);
        }
    }

    private void apply(KeyValue kv, PreparedStatement put, PreparedStatement delete) {
        try {
            PreparedStatement change = kv.isTombstone() ? delete : put;
            change.setBytes(1, kv.key().unsafeArray());
            if (!kv.isTombstone()) {
                change.setBytes(2, kv.value().unsafeArray());
                change.setLong(3, kv.lease());
                change.setLong(4, kv.modRevision());
            }
            change.executeUpdate();
        } catch (SQLException e) {
            throw sortFailure(e);
        }
    }

    private AgentException sortFailure(SQLException e) {
        return new AgentException(
                ExitCode.NO_SPACE,
                "NO_ROOM",
                "Cannot sort the keys of " + file + ": " + e.getMessage() + ". Nothing was copied.",
                "Sorting needs free disk space in /var/tmp equal to the file's size. To use another"
                        + " directory: SQLITE_TMPDIR=/path node-agent import …");
    }

    @Override
    public String name() {
        return "etcd snapshot " + file;
    }

    /**
     * Returns the keys in order. The first call reads and sorts the file.
     *
     * @throws AgentException if the file is corrupt, or there is not enough disk space to sort it
     */
    @Override
    public EntryCursor entries() {
        if (revision == 0) {
            revision = sort();
        }
        try {
            return new Rows(sorted.createStatement());
        } catch (SQLException e) {
            throw sortFailure(e);
        }
    }

    @Override
    public long ttlSeconds(long lease) {
        try (PreparedStatement select = sorted.prepareStatement("SELECT ttl FROM lease WHERE id = ?")) {
            select.setLong(1, lease);
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
            }
        } catch (SQLException e) {
            throw sortFailure(e);
        }
    }

    /** Returns false: leases in a snapshot file never expire. */
    @Override
    public boolean mayHaveExpired(long lease) {
        return false;
    }

    @Override
    public void close() {
        try {
            sorted.close();
        } catch (SQLException e) {
            throw sortFailure(e);
        }
    }

    private final class Rows implements EntryCursor {
        private final Statement statement;
        private final ResultSet rows;

        Rows(Statement statement) throws SQLException {
            this.statement = statement;
            // If a key's lease is missing from the snapshot, copy the key without a lease, as etcd would keep it.
            this.rows = statement.executeQuery("SELECT key, value, ifnull(id, 0), revision"
                    + " FROM kv LEFT JOIN lease ON id = attached ORDER BY key");
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public @Nullable Entry next() {
            try {
                return rows.next()
                        ? new Entry(bytes(rows.getBytes(1)), bytes(rows.getBytes(2)), rows.getLong(3), rows.getLong(4))
                        : null;
            } catch (SQLException e) {
                throw sortFailure(e);
            }
        }

        /**
         * Wraps a BLOB column's value without copying it. Null becomes an empty string of bytes, because the SQLite
         * driver returns null for an empty BLOB.
         */
        private static ByteString bytes(byte @Nullable [] bytes) {
            return bytes == null ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(bytes);
        }

        @Override
        public void close() {
            try {
                statement.close();
            } catch (SQLException e) {
                throw sortFailure(e);
            }
        }
    }
}
