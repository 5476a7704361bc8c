package io.quorlite.internal.sql.common;

import io.quorlite.internal.command.SqlValue;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.sqlite.SQLiteErrorCode;

/**
 * The limits on values and patterns of one execution of a client's statement. They start low, so that an ordinary
 * statement needs no reservation and SQLite's own {@code LIKE} returns soon. If the statement exceeds one, its caller
 * {@linkplain #raise raises} that limit and runs the statement again. Not thread-safe.
 */
public final class StatementAllowance implements AutoCloseable {
    /** SQLite's limit on a pattern of {@code LIKE} or {@code GLOB}. */
    public static final int PATTERN_BYTES_MAX = 50_000;

    /** The memory that a statement may take without a reservation. Each open cursor of its connection halves it. */
    private static final int UNRESERVED_BYTES = 8 << 20;

    /** The lowest first limit of a value, which is added to the size of the largest parameter. */
    private static final int VALUE_BYTES_MIN = 16 << 10;

    /** The first limit of a value in a statement that matches patterns. Shorter values admit longer patterns. */
    private static final int MATCHED_BYTES = 1 << 20;

    /** The character comparisons of SQLite's own matches for one row, which take a few seconds. */
    private static final long MATCH_STEPS_MAX = 1L << 31;

    /** A length that admits the patterns of SQLite's internal statements, which ignore replaced functions. */
    private static final int INTERNAL_PATTERN_BYTES = 32;

    private static final int GROWTH = 8;

    private final ValueMemory memory;
    private final int values;
    private final int matches;
    private final int unreservedBytes;
    private final int valueBytesMax;
    private int valueBytes;
    private boolean replacesPatterns;
    private long reservedBytes;

    /** Returns the highest limits, without a reservation, for work that is not the execution of a client's SQL. */
    public static StatementAllowance unreserved() {
        return new StatementAllowance(StatementDemand.NONE, List.of(), 0);
    }

    /** @param openCursors the number of other statements that hold values on the same connection */
    public StatementAllowance(StatementDemand demand, List<SqlValue> parameters, int openCursors) {
        this(ValueMemory.OF_PROCESS, demand, parameters, openCursors);
    }

    StatementAllowance(ValueMemory memory, StatementDemand demand, List<SqlValue> parameters, int openCursors) {
        this.memory = memory;
        values = demand.values();
        matches = demand.matches();
        unreservedBytes = UNRESERVED_BYTES >> Math.min(openCursors, Integer.SIZE - 1);
        valueBytesMax = Math.min(StatementLimits.VALUE_BYTES_MAX, memory.statementBytesMax() / Math.max(1, values));
        long first = values == 0
                ? valueBytesMax
                : Math.min(unreservedBytes / values, matches > 0 ? MATCHED_BYTES : valueBytesMax);
        first = Math.max(first, Math.max(VALUE_BYTES_MIN, demand.valueBytesMin()));
        for (int i = 0; i < parameters.size(); i++) {
            SqlValue parameter = parameters.get(i);
            long bytes = parameter instanceof SqlValue.Text text ? text.value().length() : parameter.bytes();
            first = Math.max(first, bytes + VALUE_BYTES_MIN);
        }
        valueBytes = (int) Math.min(first, valueBytesMax);
    }

    /** Returns the limit on the size of one value or row. */
    int valueBytes() {
        return valueBytes;
    }

    /** Returns the limit on the patterns of SQLite's own {@code LIKE} and {@code GLOB}. */
    int patternBytes() {
        long bytes = matches == 0 ? PATTERN_BYTES_MAX : MATCH_STEPS_MAX / valueBytes / matches;
        return (int) Math.min(PATTERN_BYTES_MAX, Math.max(bytes, replacesPatterns ? INTERNAL_PATTERN_BYTES : 0));
    }

    /** Returns whether the statement needs the interruptible replacements of {@code LIKE} and {@code GLOB}. */
    public boolean replacesPatterns() {
        return replacesPatterns;
    }

    /** Returns whether {@link #raise} can still raise a limit. */
    public boolean canRise() {
        return valueBytes < valueBytesMax || (matches > 0 && !replacesPatterns);
    }

    /** Raises the limit that {@code error} reports. Returns false if another run would fail in the same way. */
    public boolean raise(SqliteError error) {
        if (error.code() == SQLiteErrorCode.SQLITE_TOOBIG.code && valueBytes < valueBytesMax) {
            valueBytes = (int) Math.min(valueBytesMax, (long) GROWTH * valueBytes);
            return true;
        }
        if (error.mayBeLongPattern() && matches > 0 && !replacesPatterns) {
            replacesPatterns = true;
            return true;
        }
        return false;
    }

    /** Reserves the memory that the current limit admits, until {@link #close}. May wait for other statements. */
    public void reserve(BooleanSupplier cancelled) throws SqlFailure {
        long bytes = (long) values * valueBytes;
        if (bytes > unreservedBytes && bytes != reservedBytes) {
            close(); // statements that kept their memory while they waited could deadlock
            memory.reserve(bytes, cancelled);
            reservedBytes = bytes;
        }
    }

    /** Releases the reservation. Idempotent. */
    @Override
    public void close() {
        if (reservedBytes > 0) {
            memory.release(reservedBytes);
            reservedBytes = 0;
        }
    }
}
