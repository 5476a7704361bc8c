package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.SortedKeys;
import io.quorlite.agent.sql.shell.SqlErrors;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.KeyText;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The state that a partial restore replaced: a SQLite database with the keys, and next to it one exported file for each
 * SQL database. An undo file is deliberately not a backup, so that it cannot be mistaken for a cluster's whole data.
 * Not thread-safe.
 */
public final class UndoFile implements AutoCloseable {
    static final String NAME = "undo.db";

    /** "QLU1" in ASCII. A change of the schema needs another number. */
    private static final int APPLICATION_ID = 0x514C5531;

    /** The tables. A row of {@code keys} without a create revision stands for a key that did not exist. */
    static final String SCHEMA = "PRAGMA application_id = " + APPLICATION_ID + ";" + """
            CREATE TABLE cluster (id INTEGER);
            CREATE TABLE scanned_prefixes (prefix TEXT);
            CREATE TABLE etcd_prefixes (prefix TEXT);
            CREATE TABLE keys (key BLOB UNIQUE, create_revision INTEGER, lease INTEGER, value BLOB);
            CREATE TABLE leases (id INTEGER PRIMARY KEY, ttl_seconds INTEGER);
            CREATE TABLE databases (name TEXT PRIMARY KEY, existed INTEGER);
            """;

    private final Path file;
    private final Connection connection;
    private final PreparedStatement findKey;

    private UndoFile(Path file, Connection connection) throws SQLException {
        this.file = file;
        this.connection = connection;
        if (!texts("PRAGMA application_id").equals(List.of(String.valueOf(APPLICATION_ID)))) {
            throw new SQLException("it was not saved by a partial restore");
        }
        if (!texts("PRAGMA integrity_check(1)").equals(List.of("ok"))) {
            throw new SQLException("it is corrupt");
        }
        this.findKey = connection.prepareStatement("SELECT 1 FROM keys WHERE key = ?");
    }

    /**
     * Opens an undo file.
     *
     * @throws AgentException if the file is corrupt or is not an undo file
     */
    public static UndoFile open(Path file) {
        Path absolute = file.toAbsolutePath();
        try {
            Connection connection = DatabaseCopies.open(absolute);
            try {
                return new UndoFile(absolute, connection);
            } catch (SQLException | RuntimeException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            throw new AgentException(
                    ErrorKind.CORRUPTION,
                    "NOT_AN_UNDO_FILE",
                    "Cannot undo a restore with " + file + ": "
                            + SqlErrors.of(e).getMessage() + ".",
                    "--undo takes the file " + NAME + " that the restore named in its output.");
        }
    }

    static Path databaseFile(Path directory, String name) {
        return directory.resolve("sql-" + DatabasePlan.requireName(name) + ".db");
    }

    public long clusterId() throws SQLException {
        return Long.parseLong(texts("SELECT id FROM cluster").get(0));
    }

    List<Bytes> scannedPrefixes() throws SQLException {
        return texts("SELECT prefix FROM scanned_prefixes").stream()
                .map(KeyText::parse)
                .toList();
    }

    List<String> etcdPrefixes() throws SQLException {
        return texts("SELECT prefix FROM etcd_prefixes");
    }

    boolean contains(Bytes key) {
        try {
            findKey.setBytes(1, key.unsafeArray());
            try (ResultSet row = findKey.executeQuery()) {
                return row.next();
            }
        } catch (SQLException e) {
            throw new AgentException(ErrorKind.INTERNAL_ERROR, "cannot read " + file + ": " + e.getMessage());
        }
    }

    /** Adds the saved keys and leases to a comparison, as its wanted state. */
    void copyKeysTo(KeyDiff diff) throws SQLException, IOException {
        try (Statement statement = connection.createStatement()) {
            try (ResultSet rows = statement.executeQuery(
                    "SELECT key, create_revision, lease, value FROM keys WHERE create_revision IS NOT NULL")) {
                while (rows.next()) {
                    Bytes key = SortedKeys.bytes(rows, 1);
                    long created = rows.getLong(2);
                    diff.add(
                            diff.wanted(),
                            new KeyValue(key, SortedKeys.bytes(rows, 4), created, created, 1, rows.getLong(3)));
                }
            }
            try (ResultSet rows = statement.executeQuery("SELECT id, ttl_seconds FROM leases")) {
                while (rows.next()) {
                    diff.wanted().addLease(rows.getLong(1), rows.getLong(2));
                }
            }
        }
    }

    /** Adds the saved SQL databases to a plan. */
    public void copyDatabasesTo(DatabasePlan plan) throws SQLException {
        for (String name : texts("SELECT name FROM databases WHERE existed")) {
            plan.addFile(name, databaseFile(Objects.requireNonNull(file.getParent()), name));
        }
        texts("SELECT name FROM databases WHERE NOT existed").forEach(plan::addDrop);
    }

    private List<String> texts(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> texts = new ArrayList<>();
            while (rows.next()) {
                texts.add(rows.getString(1));
            }
            return texts;
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
