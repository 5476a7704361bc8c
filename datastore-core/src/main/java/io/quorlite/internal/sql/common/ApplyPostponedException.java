package io.quorlite.internal.sql.common;

/**
 * Thrown if a committed log entry cannot be applied now, because the disk is full or the database is closing. The
 * database is unchanged, and applies the entry later.
 */
public final class ApplyPostponedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean diskFull;

    public ApplyPostponedException(boolean diskFull) {
        super(
                diskFull ? "not enough disk space to apply a committed transaction" : "the database is being closed",
                null,
                false,
                false);
        this.diskFull = diskFull;
    }

    public boolean isDiskFull() {
        return diskFull;
    }
}
