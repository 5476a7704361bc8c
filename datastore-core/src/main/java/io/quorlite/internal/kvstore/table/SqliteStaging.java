package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.statemachine.Staging;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.Bytes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Stores the chunks of a backup during an online restore, until all chunks have arrived through the Raft log. Uses two
 * tables of the key-value database that exist only during the restore, so older binaries need not know them. Used only
 * by the apply thread; changes are part of the open transaction.
 */
public final class SqliteStaging {
    private static final String CREATE_STAGING = """
        CREATE TABLE staging (
          id       INTEGER NOT NULL,
          bytes    INTEGER NOT NULL,           -- of the whole
          staged   INTEGER NOT NULL,           -- as many are there
          hash     INTEGER NOT NULL,
          revision INTEGER NOT NULL,           -- that the store goes on from; 0 until it is to be loaded
          checksum INTEGER NOT NULL
        ) STRICT""";

    private static final String CREATE_CHUNKS = """
        CREATE TABLE staged_piece (
          position INTEGER PRIMARY KEY,        -- in the backup
          data     BLOB    NOT NULL
        ) STRICT""";

    /**
     * A callback that receives the chunks of a backup file in order. An online restore sends the file through the Raft
     * log, and each member collects the chunks in its database.
     */
    public interface ChunkConsumer {
        void next(byte[] chunk) throws SQLException;
    }

    private final Writer writer;
    private long writtenBytes;

    public SqliteStaging(Writer writer) throws SQLException {
        this.writer = writer;
        reportStagedBytes(read(writer.connection()));
    }

    /**
     * Returns the id, size and progress of the backup that an online restore is storing in this database, or null if no
     * restore is in progress.
     */
    public static @Nullable Staging read(Connection connection) throws SQLException {
        if (SqliteDatabase.queryLong(connection, "SELECT count(*) FROM sqlite_schema WHERE name = 'staging'") == 0) {
            return null;
        }
        try (Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery("SELECT id, bytes, staged, hash, revision, checksum FROM staging")) {
            if (!row.next()) {
                throw new CorruptDatabaseException("the metadata row of the backup staged for restore is missing");
            }
            Staging staging =
                    new Staging(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5));
            if (row.getLong(6) != checksum(new Checksum(), staging)) {
                throw new CorruptDatabaseException(
                        "the metadata row of the backup staged for restore fails its checksum");
            }
            return staging;
        }
    }

    /**
     * Passes the backup chunks that an online restore has stored in this database to {@code consumer}, in order.
     *
     * @throws CorruptDatabaseException if their total size or hash does not match {@code staging}
     */
    public static void readChunks(Connection connection, Staging staging, ChunkConsumer consumer) throws SQLException {
        Staging found = Staging.of(staging.id(), staging.bytes());
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT data FROM staged_piece ORDER BY position")) {
            while (row.next()) {
                byte[] chunk = row.getBytes(1);
                found = found.with(Bytes.wrap(chunk));
                consumer.next(chunk);
            }
        }
        if (found.staged() != staging.staged() || found.hash() != staging.hash()) {
            throw new CorruptDatabaseException(
                    "the backup staged for restore is corrupt: its size or hash does not match");
        }
    }

    public void begin(Staging staging) {
        drop();
        run(statement -> {
            statement.executeUpdate(CREATE_STAGING);
            statement.executeUpdate(CREATE_CHUNKS);
        });
        save(staging);
    }

    public void stage(long position, Bytes chunk, Staging after) {
        writer.requireOpen();
        try (PreparedStatement insert =
                writer.connection().prepareStatement("INSERT INTO staged_piece (position, data) VALUES (?, ?)")) {
            insert.setLong(1, position);
            insert.setBytes(2, chunk.unsafeArray());
            insert.executeUpdate();
            writtenBytes += chunk.length();
            writer.wrote(chunk.length());
        } catch (SQLException e) {
            throw StorageException.of("staging a backup", e);
        }
        save(after);
    }

    private void save(Staging staging) {
        writer.requireOpen();
        try (Statement delete = writer.connection().createStatement();
                PreparedStatement insert = writer.connection()
                        .prepareStatement("INSERT INTO staging (id, bytes, staged, hash, revision, checksum)"
                                + " VALUES (?, ?, ?, ?, ?, ?)")) {
            delete.executeUpdate("DELETE FROM staging");
            insert.setLong(1, staging.id());
            insert.setLong(2, staging.bytes());
            insert.setLong(3, staging.staged());
            insert.setLong(4, staging.hash());
            insert.setLong(5, staging.revision());
            insert.setLong(6, checksum(writer.checksum(), staging));
            insert.executeUpdate();
        } catch (SQLException e) {
            throw StorageException.of("staging a backup", e);
        }
        reportStagedBytes(staging);
    }

    /**
     * Records that the fully staged backup must replace the database's data when the database is next opened. Also sets
     * the schema version to {@link Schema#LOADING}, which older binaries that cannot do this refuse to open.
     */
    public void markForLoading(Staging completed) {
        save(completed);
        run(statement -> statement.executeUpdate("PRAGMA user_version = " + Schema.LOADING));
    }

    public void drop() {
        run(SqliteStaging::dropTables);
        reportStagedBytes(null);
        writer.shrunk();
    }

    /** Drops the two tables that hold the backup during an online restore, if they exist. */
    public static void dropTables(Statement statement) throws SQLException {
        statement.executeUpdate("DROP TABLE IF EXISTS staging");
        statement.executeUpdate("DROP TABLE IF EXISTS staged_piece");
    }

    /** Returns the bytes of backup chunks that were stored since the last call. */
    public long takeWrittenBytes() {
        long bytes = writtenBytes;
        writtenBytes = 0;
        return bytes;
    }

    /**
     * Reports the bytes of the backup stored for an online restore to the {@link Writer}, which excludes them from the
     * in-use database size. Otherwise a restore could exceed the quota and cause client writes to be rejected.
     */
    private void reportStagedBytes(@Nullable Staging staging) {
        writer.stagedBytes(staging == null ? 0 : staging.staged());
    }

    private interface Change {
        void on(Statement statement) throws SQLException;
    }

    private void run(Change change) {
        writer.requireOpen();
        try (Statement statement = writer.connection().createStatement()) {
            change.on(statement);
        } catch (SQLException e) {
            throw StorageException.of("changing the tables of a staged backup", e);
        }
    }

    private static long checksum(Checksum checksum, Staging staging) {
        return checksum.ofNumbers(staging.id(), staging.bytes(), staging.staged(), staging.hash(), staging.revision());
    }
}
