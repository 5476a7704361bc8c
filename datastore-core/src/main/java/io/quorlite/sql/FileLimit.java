package io.quorlite.sql;

import io.quorlite.sqlite.SqliteDatabase;
import io.quorlite.sqlite.StorageException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/**
 * A size limit on a database file, enforced by SQLite's {@code max_page_count}. The {@link SqlQuota} limits clients'
 * statements, and the free disk space limits log entries. The limit must be lifted for all other writes, such as
 * commits and replays. Used only by the holder of the write lock.
 */
final class FileLimit {
    /** With at least this much free disk space, no page limit is set for log entries: the periodic check is enough. */
    private static final long PLENTY_BYTES = 16L << 30;

    /** Applied pages take disk space twice: in the WAL, then in the database file. */
    private static final int COPIES = 2;

    private static final String PAGES_MAX = "PRAGMA max_page_count";

    private final SQLiteConnection connection;
    private final SqlQuota quota;
    private final long database;
    private final ApplySpace space;
    private final long pageBytes;
    private final long unlimited;
    private boolean on;

    /**
     * Creates a limit that is initially lifted.
     *
     * @param database the database id
     */
    FileLimit(SQLiteConnection connection, SqlQuota quota, long database, ApplySpace space) throws SQLException {
        this.connection = connection;
        this.quota = quota;
        this.database = database;
        this.space = space;
        this.pageBytes = SqliteDatabase.queryLong(connection, "PRAGMA page_size");
        this.unlimited = SqliteDatabase.queryLong(connection, PAGES_MAX);
    }

    /**
     * Limits the file to its quota for a client's statement, until {@link #lift}. A file above its quota cannot grow.
     */
    void setForClient() {
        long bytes = quota.bytesFor(database);
        if (bytes != Long.MAX_VALUE) {
            pages(bytes / pageBytes);
        }
    }

    /** Limits the file's growth to half the free disk space while a log entry is applied, until {@link #lift}. */
    void setForLog() {
        long free = space.freeBytes();
        if (free < PLENTY_BYTES) {
            pages(number("PRAGMA page_count") + free / COPIES / pageBytes);
        }
    }

    /** Removes the limit, if one is set. */
    void lift() {
        if (on) {
            pages(unlimited);
            on = false;
        }
    }

    private void pages(long max) {
        on = true;
        var unusedAsSet = number(PAGES_MAX + " = " + Math.min(unlimited, Math.max(1, max)));
    }

    private long number(String pragma) {
        try {
            return SqliteDatabase.queryLong(connection, pragma);
        } catch (SQLException e) {
            throw StorageException.of("setting the size limit of a database file", e);
        }
    }

    /** Returns whether the disk is too full to continue applying log entries. */
    boolean isDiskFull() {
        return space.isExhausted();
    }

    /** Returns the rejection for a write that exceeds the quota, or null if there is no quota. */
    @Nullable WriteRejection refusal() {
        return quota.bytes() == 0 ? null : quota.refusal();
    }
}
