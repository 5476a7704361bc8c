package io.quorlite.internal.sql.common;

import org.sqlite.SQLiteErrorCode;

/**
 * The number of large values that a statement may hold within one row, where SQLite does not check for an interrupt.
 *
 * @param values all values that the statement computes or duplicates
 * @param copies those of the values that SQLite allocates without checking its size limit first
 */
public record StatementDemand(int values, int copies) {
    public static final StatementDemand NONE = new StatementDemand(0, 0);

    /** The memory that the values of one statement share. */
    static final int BYTES_MAX = 512 << 20;

    private static final int VALUE_BYTES_MIN = 256 << 10;
    private static final int FULL_SIZE_COPIES_MAX = 16;

    /** Returns the size limit for one value or row. */
    int valueBytesMax() {
        return Math.max(VALUE_BYTES_MIN, Math.min(StatementLimits.VALUE_BYTES_MAX, BYTES_MAX / Math.max(1, values)));
    }

    /** Returns the memory that the statement may still allocate after {@link ResourceWatchdog} has stopped it. */
    int unstoppableBytes() {
        return values == 0 ? 0 : (int) Math.min(BYTES_MAX, (copies + 1L) * valueBytesMax());
    }

    /**
     * Returns the demand of a statement during which an FTS3 or FTS4 table may write. Those modules store NULL for an
     * index node above the size limit and report no error, so the statement keeps the full limit.
     *
     * @throws SqlFailure if the statement would then take too much memory
     */
    public StatementDemand withFullSizeLimit() throws SqlFailure {
        if (copies > FULL_SIZE_COPIES_MAX) {
            throw SqlFailure.ofStatement(
                    SQLiteErrorCode.SQLITE_TOOBIG.code,
                    "the statement repeats values " + copies + " times, but the limit is " + FULL_SIZE_COPIES_MAX
                            + " in a transaction that writes to an FTS3 or FTS4 table; split the statement, join strings"
                            + " with || instead of concat_ws, or use FTS5");
        }
        return new StatementDemand(Math.min(values, 1), copies);
    }
}
