package io.quorlite.internal.kvstore.table;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseImage;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Tables;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteConnection;

/**
 * The store's tables and schema version. Stateless.
 *
 * <p>The value is the last column of the history table, so reading the other columns never follows its overflow pages.
 * Revisions only increase, so rows are always appended at the right edge of the b-tree.
 */
public final class Schema implements Tables<HistoryRowReader> {
    public static final Schema TABLES = new Schema();

    /**
     * The value of SQLite's {@code PRAGMA application_id} that identifies a Quorlite key-value database: "QLDB" in
     * ASCII.
     */
    public static final int APPLICATION_ID = 0x514c4442;

    /** The current schema version. Version 2 added the table of system records. */
    public static final int VERSION = 2;

    /**
     * A special schema version that marks a version 2 database with a pending restore: when the database is next
     * opened, its data must be replaced by the backup staged in it. An older binary rejects this version, and so cannot
     * keep serving the old data while the other members serve the restored data.
     */
    public static final int LOADING = 3;

    private static final String SYSTEM_TABLE = """
        CREATE TABLE system (
          name     TEXT    PRIMARY KEY,
          version  INTEGER NOT NULL,           -- how often it was written
          checksum INTEGER NOT NULL,
          value    BLOB    NOT NULL
        ) STRICT""";

    private static final String[] CREATE_TABLES = {SYSTEM_TABLE, """
        CREATE TABLE history (
          revision        INTEGER PRIMARY KEY, -- packed: main << 20 | sub
          key             BLOB    NOT NULL,
          create_revision INTEGER NOT NULL,    -- 0 in a tombstone
          version         INTEGER NOT NULL,    -- 0 in a tombstone
          lease           INTEGER NOT NULL,
          checksum        INTEGER NOT NULL,
          value           BLOB    NOT NULL
        ) STRICT""", """
        CREATE TABLE lease (
          id        INTEGER PRIMARY KEY,
          ttl       INTEGER NOT NULL,          -- seconds, as granted
          remaining INTEGER NOT NULL,          -- seconds, as last checkpointed; 0 for never
          checksum  INTEGER NOT NULL
        ) STRICT""", """
        CREATE TABLE meta (
          id               INTEGER PRIMARY KEY CHECK (id = 1),
          cluster_id       INTEGER NOT NULL,
          applied_index    INTEGER NOT NULL,
          applied_term     INTEGER NOT NULL,
          state_hash       INTEGER NOT NULL,
          revision         INTEGER NOT NULL,
          compact_revision INTEGER NOT NULL,
          swept_revision   INTEGER NOT NULL,
          records          INTEGER NOT NULL,
          record_sum       INTEGER NOT NULL,
          checksum         INTEGER NOT NULL
        ) STRICT"""};

    private Schema() {}

    @Override
    public void create(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String table : CREATE_TABLES) {
                statement.executeUpdate(table);
            }
            try (PreparedStatement insert = MetaTable.prepareWrite(connection)) {
                MetaTable.write(insert, new Checksum(), PositionRow.EMPTY);
            }
            statement.executeUpdate("PRAGMA application_id = " + APPLICATION_ID);
            statement.executeUpdate("PRAGMA user_version = " + VERSION);
        }
    }

    @Override
    public void update(Connection connection) throws SQLException {
        if (check(connection) < VERSION) {
            upgrade(connection);
        }
    }

    @Override
    public HistoryRowReader reader(Connection connection, Runnable beforeQuery) throws SQLException {
        return new HistoryRowReader(connection, beforeQuery);
    }

    @Override
    public long progress(DatabaseImage image) throws IOException, SQLException {
        return image.query(MetaTable::read).appliedIndex();
    }

    @Override
    public void verify(DatabaseImage image, boolean reassembled) throws IOException, SQLException {
        var unused = image.query(connection -> {
            DatabaseCopies.checkTrees(connection);
            if (reassembled) {
                if (SqliteStaging.read(connection) != null) {
                    throw new CorruptDatabaseException("the chunks of an unfinished online restore cannot be verified");
                }
                RecordSum.verifyRows(connection, (packed, key, created, version, lease, length, checksum) -> {});
            } else { // a single node keeps running with a corrupt value
                RecordSum.verifyHeads((SQLiteConnection) connection, MetaTable.read(connection));
            }
            return true;
        });
    }

    /** Checks that this binary can read the database, and returns its schema version. */
    public static long check(Connection connection) throws SQLException {
        long application = SqliteDatabase.queryLong(connection, "PRAGMA application_id");
        if (application != APPLICATION_ID) {
            throw new CorruptDatabaseException(
                    "the file is not a Quorlite key-value database: application_id=" + application);
        }
        long version = SqliteDatabase.queryLong(connection, "PRAGMA user_version");
        if (version < 1 || version > LOADING) {
            throw new StorageException("the database has the unsupported schema version " + version
                    + "; this release supports versions 1 to " + LOADING
                    + ". If no newer release has used the file, it is corrupt: " + Step.of("recover salvage"));
        }
        return version;
    }

    /** Returns whether schema {@code version} has the table of system records. */
    static boolean hasSystemRecords(long version) {
        return version >= 2;
    }

    private static void upgrade(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("BEGIN IMMEDIATE");
            statement.executeUpdate(SYSTEM_TABLE);
            statement.executeUpdate("PRAGMA user_version = " + VERSION);
            statement.executeUpdate("COMMIT");
        }
    }
}
