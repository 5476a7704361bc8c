package io.quorlite.internal.sql.function;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.StatementLimits;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.sqlite.Collation;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Protects one connection from two hazards of collations that are written in Java. Not thread-safe.
 *
 * <ul>
 *   <li>A collation cannot report an error to SQLite, and sqlite-jdbc's native code does not check for an exception.
 *       SQLite would treat the strings as equal, and could write an index in the wrong order.
 *   <li>sqlite-jdbc keeps a JNI reference to both strings of every comparison until {@code sqlite3_step} returns, so a
 *       large sort could exhaust the heap.
 * </ul>
 *
 * In both cases the guard interrupts SQLite. SQLite may finish the statement before it notices the interrupt, so the
 * connection's owner must enclose every call that runs a statement in {@link #beforeStep} and {@link #afterStep}.
 */
public final class CollationGuard {
    /** The limit on the heap that the comparisons of all running statements in this process retain. */
    public static final long RETAINED_BYTES_MAX = HeapBudget.bytes() / 4;

    private static final AtomicLong RETAINED_IN_PROCESS = new AtomicLong();

    /** The heap that a comparison retains besides the characters: two strings and their arrays. */
    private static final int COMPARISON_BYTES = 88;

    /** The amount of heap that a statement retains before the guard adds it to the process's total. */
    private static final int BATCH_BYTES = 1 << 20;

    private final SQLiteConnection connection;
    private final StatementLimits limits;
    private final long retainedBytesMax;
    private long countedBytes; // this connection's share of RETAINED_IN_PROCESS
    private long uncountedBytes;
    private boolean stepping;
    private @Nullable SqlFailure failure;

    public CollationGuard(SQLiteConnection connection, StatementLimits limits) {
        this(connection, limits, RETAINED_BYTES_MAX);
    }

    public CollationGuard(SQLiteConnection connection, StatementLimits limits, long retainedBytesMax) {
        this.retainedBytesMax = retainedBytesMax;
        this.connection = connection;
        this.limits = limits;
    }

    StatementLimits limits() {
        return limits;
    }

    /** Returns a collation for this connection that never throws. */
    Collation guarded(String name, Comparator<String> order) {
        return new Collation() {
            @Override
            protected int xCompare(String left, String right) {
                if (failure != null) {
                    return 0;
                }
                try {
                    retain(name, COMPARISON_BYTES + (long) Character.BYTES * (left.length() + right.length()));
                    return order.compare(left, right);
                } catch (Throwable e) {
                    fail(SqlFailure.refused("the application's collation " + name + " failed: " + e));
                    return 0;
                }
            }
        };
    }

    private void retain(String name, long bytes) {
        uncountedBytes += bytes;
        if (uncountedBytes < BATCH_BYTES || !stepping) {
            return;
        }
        long total = RETAINED_IN_PROCESS.addAndGet(uncountedBytes);
        countedBytes += uncountedBytes;
        uncountedBytes = 0;
        if (total > retainedBytesMax) {
            fail(
                    new SqlFailure(
                            SqlFailure.Kind.TOO_LARGE,
                            "comparisons with the application's collation " + name + " need more than "
                                    + retainedBytesMax
                                    + " bytes of heap, the limit for all running statements; sort or insert fewer rows in one statement, create the index before the rows, or increase the heap"));
        }
    }

    private void fail(SqlFailure cause) {
        if (!stepping) {
            return; // the query planner compares constants with the samples of ANALYZE, and a wrong result affects only
            // its estimates
        }
        failure = cause;
        try {
            connection.getDatabase().interrupt();
        } catch (SQLException e) {
            // Safe to ignore: the statement runs to its end, and then fails in afterStep.
        }
    }

    /** Must be called before each call that runs a statement in SQLite. */
    public void beforeStep() {
        stepping = true;
    }

    /**
     * Must be called after each call that runs a statement in SQLite, whether or not the call succeeded.
     *
     * @throws SQLException with the code {@code SQLITE_INTERRUPT} if a comparison failed. The caller must discard the
     *     statement's effects; {@link StatementLimits#explain} returns the cause
     */
    public void afterStep() throws SQLException {
        stepping = false;
        uncountedBytes = 0;
        if (countedBytes != 0) {
            RETAINED_IN_PROCESS.addAndGet(-countedBytes);
            countedBytes = 0;
        }
        SqlFailure cause = failure;
        if (cause != null) {
            failure = null;
            limits.abortedBy(cause);
            throw new SQLiteException(cause.getMessage(), SQLiteErrorCode.SQLITE_INTERRUPT);
        }
    }
}
