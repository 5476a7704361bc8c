package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.WriteRejection;
import java.util.Collection;

/**
 * A limit on the total size of a member's SQL database files. Only the leader enforces it on clients' writes; committed
 * entries are always applied. Every member aborts readers that keep a WAL from being emptied, if that WAL makes the
 * member exceed the quota. SQLite reuses free pages, so deleting rows immediately frees space within the same database.
 * Thread-safe.
 */
public final class SqlQuota {
    private static final long TEMP_BYTES_MIN = 16 << 20;

    /** The size that a WAL normally reaches between two checkpoints, even if no reader blocks them. */
    private static final long WAL_BYTES_TOLERATED = 16 << 20;

    /**
     * The limit on temporary files if there is no quota. Effectively unlimited, but low enough that adding to it cannot
     * overflow.
     */
    private static final long TEMP_BYTES_MAX = Long.MAX_VALUE / 2;

    private final Collection<? extends Usage> databases;
    private volatile long bytes; // 0 means unlimited

    /**
     * Creates an unlimited quota.
     *
     * @param databases a live view of the member's databases
     */
    public SqlQuota(Collection<? extends Usage> databases) {
        this.databases = databases;
    }

    /** Returns the quota, or 0 if it is unlimited. */
    public long bytes() {
        return bytes;
    }

    /** Sets the quota, effective from the next statement. 0 means unlimited. */
    public void set(long newBytes) {
        if (newBytes < 0) {
            throw new IllegalArgumentException("a quota must not be negative: " + newBytes);
        }
        bytes = newBytes;
    }

    /** Returns the total committed size of all databases, plus the WALs that checkpoints could not empty. */
    public long usedBytes() {
        return databases.stream()
                .mapToLong(each -> each.committedBytes() + each.retainedWalBytes())
                .sum();
    }

    /**
     * Returns whether the readers that retain a WAL of {@code walBytes} must be aborted to keep the quota. The readers
     * bear the cost of their WAL, so that a slow reader never makes another client's write fail.
     */
    public boolean isExceededByWal(long walBytes) {
        return bytes != 0 && walBytes >= WAL_BYTES_TOLERATED && usedBytes() > bytes;
    }

    /** Returns the maximum size of database {@code id}: the quota minus the size of the other databases. */
    long bytesFor(long id) {
        long left = bytes;
        if (left == 0) {
            return Long.MAX_VALUE;
        }
        for (Usage other : databases) {
            left -= other.id() == id ? 0 : other.committedBytes();
        }
        return Math.max(0, left);
    }

    /** Throws if database {@code id} would exceed the quota at a size of {@code newBytes}. */
    public void requireSpace(long id, long newBytes) throws SqlFailure {
        if (newBytes > bytesFor(id)) {
            throw rejection().failure();
        }
    }

    /**
     * Returns the limit for all temporary files together: the lesser of the quota and the free disk space, but at least
     * 16 MiB.
     */
    public long tempBytesMax(ApplySpace space) {
        long quota = bytes;
        return Math.max(
                TEMP_BYTES_MIN,
                Math.min(quota == 0 ? TEMP_BYTES_MAX : quota, Math.min(TEMP_BYTES_MAX, space.freeBytes())));
    }

    WriteRejection rejection() {
        return new WriteRejection(
                "the SQL databases have reached their quota of " + bytes
                        + " bytes; delete rows to free space within a database, then run VACUUM to release it to"
                        + " the other databases, or raise storage.sqlQuotaBytes on each node",
                false);
    }

    /** A database whose file counts against the quota. */
    public interface Usage {
        long id();

        long committedBytes();

        /** Returns the size of the WAL if the last checkpoint could not empty it, or else 0. */
        default long retainedWalBytes() {
            return 0;
        }
    }
}
