package io.quorlite.internal.storage.sqlite;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Counts a database's pages on one connection. Not thread-safe; its statements close with the connection. */
public final class DatabasePages {
    /**
     * The SQLite page size of a new database, in bytes. An existing database keeps its own; see {@link #bytes}.
     *
     * <p>8 KiB is a compromise. Every commit writes whole pages to the WAL, so small pages suit small writes. SQLite's
     * cost per page hardly depends on the page size, so large pages suit a heavy write load.
     */
    public static final int BYTES = 8192;

    /** The number of free-list entries that SQLite searches in about a millisecond. */
    private static final long SEARCHED_ENTRIES_MAX = 1 << 20;

    private final PreparedStatement count;
    private final PreparedStatement free;
    private final long bytes;

    public DatabasePages(Connection connection) throws SQLException {
        count = connection.prepareStatement("PRAGMA page_count");
        free = connection.prepareStatement("PRAGMA freelist_count");
        bytes = bytes(connection);
    }

    /**
     * Sets the page size and auto-vacuum mode. Must precede the first page write, such as the switch to WAL mode, which
     * fixes both.
     */
    static void configure(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("PRAGMA page_size = " + BYTES);
            statement.executeUpdate("PRAGMA auto_vacuum = INCREMENTAL");
        }
    }

    /** Returns the database's page size. */
    static long bytes(Connection connection) throws SQLException {
        return SqliteDatabase.queryLong(connection, "PRAGMA page_size");
    }

    /**
     * Returns how many of {@code wanted} pages one short step may release by incremental vacuum, at least one. SQLite
     * may search the whole list of {@code freePages} for each page that it releases.
     */
    public static long releasableAtOnce(long wanted, long freePages) {
        return Math.max(1, Math.min(wanted, SEARCHED_ENTRIES_MAX / Math.max(1, freePages)));
    }

    public long count() throws SQLException {
        return number(count);
    }

    /** Returns the number of free pages. */
    public long free() throws SQLException {
        return number(free);
    }

    /** Returns the number of pages in use. */
    public long used() throws SQLException {
        return count() - free();
    }

    public DatabaseSize size() throws SQLException {
        long pages = count();
        return new DatabaseSize(pages * bytes, (pages - free()) * bytes);
    }

    private static long number(PreparedStatement query) throws SQLException {
        try (ResultSet row = query.executeQuery()) {
            if (!row.next()) {
                throw new SQLException("a page count PRAGMA returned no row");
            }
            return row.getLong(1);
        }
    }
}
