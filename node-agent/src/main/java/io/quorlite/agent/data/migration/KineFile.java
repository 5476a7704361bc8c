package io.quorlite.agent.data.migration;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.agent.data.keys.SortedKeys;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * An import source that reads kine's SQLite file ({@code state.db} in k3s). Kine's table has one row per write, and the
 * newest row with a key's name holds that key's current state. Kine may be using the file while it is read.
 */
final class KineFile implements CopySource {
    private static final int BUSY_MILLIS = 10_000;

    private final Path file;
    private final Bytes prefix;

    KineFile(Path file, Bytes prefix) {
        this.file = file;
        this.prefix = prefix;
    }

    /** Returns whether the SQLite file contains kine's table. */
    static boolean isKineFile(Path file) {
        try (Connection connection = connect(file, isInUse(file));
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM pragma_table_info('kine') WHERE name IN"
                        + " ('id', 'name', 'deleted', 'lease', 'value')")) {
            return row.next() && row.getInt(1) == 5;
        } catch (SQLException | IOException e) {
            throw unreadable(file, e);
        }
    }

    /**
     * Returns whether another process appears to have the WAL-mode database open, judging by its {@code -wal} file.
     * SQLite deletes that file when the last connection closes.
     */
    private static boolean isInUse(Path file) {
        return Files.exists(file.resolveSibling(file.getFileName() + "-wal"));
    }

    /**
     * Opens kine's SQLite file read-only, without writing to it or to its WAL. A WAL-mode file that no process has open
     * is opened as immutable, because SQLite would otherwise leave {@code -wal} and {@code -shm} files behind. In other
     * journal modes, other processes cannot be detected, so the read takes a shared lock that blocks writers.
     */
    private static Connection connect(Path file, boolean inUse) throws SQLException, IOException {
        boolean changes = inUse || !DatabaseFiles.isWalMode(file);
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        config.setBusyTimeout(BUSY_MILLIS);
        // Use a file URI, because a plain path may contain characters that are special in a JDBC URL.
        return config.createConnection("jdbc:sqlite:file:"
                + file.toAbsolutePath().toUri().getRawPath() + (changes ? "?mode=ro" : "?immutable=1"));
    }

    private static AgentException unreadable(Path file, Exception e) {
        return new AgentException(
                ErrorKind.CORRUPTION,
                "UNREADABLE",
                file + " cannot be read: " + e.getMessage() + ".",
                "If the file is a copy, copy its -wal file too. Run the command as the file's owner or as root.");
    }

    @Override
    public String name() {
        return "kine database " + file;
    }

    @Override
    public KeyReader entries() {
        try {
            boolean inUse = isInUse(file);
            return new Rows(connect(file, inUse), inUse);
        } catch (SQLException | IOException e) {
            throw unreadable(file, e);
        }
    }

    @Override
    public long ttlSeconds(long lease) {
        return KineLeases.ttlSeconds(lease);
    }

    /**
     * Returns true for every lease: a running kine may delete keys from the file when their TTL expires, and the file
     * does not record lease expiry.
     */
    @Override
    public boolean mayHaveExpired(long lease) {
        return true;
    }

    @Override
    public void close() {}

    /** A reader that uses one transaction, so that it sees a consistent state despite concurrent writes. */
    private final class Rows implements KeyReader {
        private final Connection connection;
        private final PreparedStatement read;
        private final ResultSet newest;
        private final long revision;
        private final boolean inUse;

        Rows(Connection connection, boolean inUse) throws SQLException {
            this.connection = connection;
            this.inUse = inUse;
            try {
                connection.setAutoCommit(false);
                this.revision = newestRevision(connection);
                this.read = connection.prepareStatement(
                        "SELECT CAST(name AS BLOB), value, lease FROM kine WHERE id = ? AND deleted = 0");
                // This query is answered from the index on name alone, so it needs no sort and does not read the values
                // of old revisions.
                PreparedStatement names = connection.prepareStatement(
                        "SELECT max(id) FROM kine WHERE name >= CAST(? AS TEXT) GROUP BY name ORDER BY name");
                names.setBytes(1, prefix.toByteArray());
                this.newest = names.executeQuery();
            } catch (SQLException | RuntimeException e) {
                connection.close();
                throw e;
            }
        }

        private static long newestRevision(Connection connection) throws SQLException {
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT max(id) FROM kine")) {
                return row.next() ? row.getLong(1) : 0;
            }
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public @Nullable KeyValue next() {
            try {
                while (newest.next()) {
                    KeyValue entry = read(newest.getLong(1));
                    if (entry != null && !entry.key().startsWith(prefix)) {
                        break;
                    }
                    if (entry != null) {
                        return entry;
                    }
                }
                requireUnused();
                return null;
            } catch (SQLException e) {
                throw unreadable(file, e);
            }
        }

        private void requireUnused() {
            if (!inUse && isInUse(file)) {
                throw new AgentException(
                        ErrorKind.CONFLICT,
                        "SOURCE_OPENED",
                        "Another process opened " + file + " while it was being read.",
                        "Run the command again.");
            }
        }

        /** Reads the row with the given ID. Returns null if the row marks a deletion. */
        private @Nullable KeyValue read(long id) throws SQLException {
            read.setLong(1, id);
            try (ResultSet row = read.executeQuery()) {
                if (!row.next()) {
                    return null;
                }
                Bytes key = SortedKeys.bytes(row, 1);
                return new KeyValue(key, SortedKeys.bytes(row, 2), id, id, 1, KineLeases.id(row.getLong(3), key));
            }
        }

        @Override
        public void close() {
            try {
                connection.close();
            } catch (SQLException e) {
                throw unreadable(file, e);
            }
        }
    }
}
