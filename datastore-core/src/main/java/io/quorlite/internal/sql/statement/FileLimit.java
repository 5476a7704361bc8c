package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.sql.SQLException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/**
 * A size limit on an SQL database's file, enforced by SQLite's {@code max_page_count}. While a client's statement runs,
 * the limit comes from the {@link SqlQuota} and the free disk space; while a committed log entry is applied, only from
 * the latter. The limit must be lifted for all other writes, such as commits and the replay of preempted transactions.
 * Used only by the holder of the database's write lock.
 */
public final class FileLimit {
    /**
     * With at least this many free disk bytes, the database file gets no size limit while a log entry is applied. The
     * periodic check of free space during statements is then enough.
     */
    private static final long UNLIMITED_ABOVE_FREE_BYTES = 16L << 30;

    /** The same threshold for a client's statement. It is lower, because setting a limit slows every statement. */
    private static final long CLIENT_UNLIMITED_ABOVE_FREE_BYTES = 4L << 30;

    /** The number of times that each written page takes disk space: once in the WAL and once in the database file. */
    private static final int COPIES = 2;

    private static final String PAGES_MAX = "PRAGMA max_page_count";

    private final SQLiteConnection connection;
    private final SqlQuota quota;
    private final long database;
    private final ApplySpace space;
    private final long pageBytes;
    private final long unlimited;
    private final LongSupplier committedBytes;
    private boolean on;
    private boolean limitedByDisk;

    /**
     * Creates a file size limit that is not in force until {@link #setForClient} or {@link #setForLog} is called.
     *
     * @param database the database id
     */
    public FileLimit(
            SQLiteConnection connection, SqlQuota quota, long database, ApplySpace space, LongSupplier committedBytes)
            throws SQLException {
        this.connection = connection;
        this.quota = quota;
        this.database = database;
        this.space = space;
        this.committedBytes = committedBytes;
        this.pageBytes = SqliteDatabase.queryLong(connection, "PRAGMA page_size");
        this.unlimited = SqliteDatabase.queryLong(connection, PAGES_MAX);
    }

    /**
     * Limits the file to its quota and the free disk space for a client's statement, until {@link #lift}. A file above
     * its quota cannot grow.
     */
    void setForClient() {
        long free = space.freeBytes();
        long onDisk = free < CLIENT_UNLIMITED_ABOVE_FREE_BYTES ? committedBytes.getAsLong() + free : Long.MAX_VALUE;
        long inQuota = quota.bytesFor(database);
        limitedByDisk = onDisk < inQuota;
        long bytes = Math.min(onDisk, inQuota);
        if (bytes != Long.MAX_VALUE) {
            pages(bytes / pageBytes);
        }
    }

    /**
     * Limits the file size while a log entry is applied, until {@link #lift}: the file may grow by half the free disk
     * space. Sets no limit if ample space is free.
     */
    void setForLog() {
        long free = space.freeBytes();
        if (free < UNLIMITED_ABOVE_FREE_BYTES) {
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

    /**
     * Returns the error to report for a write that exceeds the limit of {@link #setForClient}, or null if there is no
     * limit.
     */
    @Nullable WriteRejection quotaRejection() {
        if (limitedByDisk) {
            return new WriteRejection(
                    "the transaction does not fit on the leader's disk; free disk space, or write less", false);
        }
        return quota.bytes() == 0 ? null : quota.rejection();
    }
}
