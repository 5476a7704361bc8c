package io.quorlite.internal.storage.sqlite;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The schema of a state machine's database: how its tables are created, migrated and read.
 *
 * @param <R> the type that reads the tables on one connection, with its prepared statements
 */
public interface Tables<R> {
    /** Returns whether the database is new, so that {@link #create} must be called instead of {@link #update}. */
    default boolean isNew(Connection connection) throws SQLException {
        return SqliteDatabase.queryLong(connection, "PRAGMA user_version") == 0
                && SqliteDatabase.queryLong(connection, "SELECT count(*) FROM sqlite_schema") == 0;
    }

    /**
     * Returns whether opening the database checkpoints a leftover WAL. If not, the database's owner must make that WAL
     * durable before using it.
     */
    default boolean checkpointsAtOpen() {
        return true;
    }

    /** Creates the tables in a new database, within the open transaction. */
    void create(Connection connection) throws SQLException;

    /**
     * Checks that an existing database has a known schema, and migrates the schema if it is outdated. The
     * implementation begins and commits the migration's transaction itself.
     */
    void update(Connection connection) throws SQLException;

    /** Prepares a reader, whose statements close with the connection. It runs {@code beforeQuery} before each query. */
    R reader(Connection connection, Runnable beforeQuery) throws SQLException;

    /** Returns a number that grows with the log entries that a version of the database has applied; at least 0. */
    long progress(DatabaseImage image) throws IOException, SQLException;

    /**
     * Throws {@link CorruptDatabaseException} unless a version of the database is consistent.
     *
     * @param reassembled whether the version differs from SQLite's own recovery, so that every byte needs a checksum
     */
    void verify(DatabaseImage image, boolean reassembled) throws IOException, SQLException;
}
