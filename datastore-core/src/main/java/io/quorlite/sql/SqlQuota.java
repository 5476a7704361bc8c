package io.quorlite.sql;

import java.util.Collection;

/**
 * How much the files of a member's SQL databases may take together, for what clients write through it while it leads. The log is
 * never refused: what a leader took all members do. Free pages of a file are used again, so rows that are deleted make room in their
 * own database at once. Thread-safe.
 */
public final class SqlQuota {
    private static final long TEMP_BYTES_MIN = 16 << 20;

    /** Leaves room to add to it without an overflow. */
    private static final long TEMP_BYTES_MAX = Long.MAX_VALUE / 2;

    private final Collection<SqlDatabase> databases;
    private volatile long bytes; // 0 for none

    /** @param databases those that there are, at any time */
    SqlQuota(Collection<SqlDatabase> databases) {
        this.databases = databases;
    }

    /** 0 for none. */
    public long bytes() {
        return bytes;
    }

    /** From the next statement on; 0 for none. */
    public void set(long newBytes) {
        if (newBytes < 0) {
            throw new IllegalArgumentException("a quota must not be negative: " + newBytes);
        }
        bytes = newBytes;
    }

    /** What they take with all that is committed. */
    public long usedBytes() {
        return databases.stream().mapToLong(SqlDatabase::committedBytes).sum();
    }

    /** How long the others leave the file of database {@code id} to become. */
    long bytesFor(long id) {
        long left = bytes;
        if (left == 0) {
            return Long.MAX_VALUE;
        }
        for (SqlDatabase other : databases) {
            left -= other.id() == id ? 0 : other.committedBytes();
        }
        return Math.max(0, left);
    }

    /** Returns how much all temporary files may take: no more than the quota, and no more than remains free on the disk. */
    long tempBytesMax(LogRoom room) {
        long quota = bytes;
        return Math.max(
                TEMP_BYTES_MIN,
                Math.min(quota == 0 ? TEMP_BYTES_MAX : quota, Math.min(TEMP_BYTES_MAX, room.freeBytes())));
    }

    WriteRefusal refusal() {
        return new WriteRefusal(
                "the SQL databases have reached their quota of " + bytes
                        + " bytes: delete rows, which makes room in the"
                        + " same database, and VACUUM there, which makes it for the others; or raise storage.sqlQuotaBytes"
                        + " on each node",
                false);
    }
}
