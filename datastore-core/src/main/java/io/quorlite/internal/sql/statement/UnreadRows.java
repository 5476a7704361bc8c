package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a query that its client has not fetched yet. SQLite produces them on demand, so the query's connection
 * keeps its read transaction open until all are fetched. Not thread-safe.
 */
public final class UnreadRows {
    private final SqlReader reader;
    private final StatementTraits traits;
    private final PreparedStatements.Open query;
    private final long startMillis;
    private final LongSupplier numbers;
    private @Nullable Object @Nullable [] next; // read one row ahead, to recognize the last page
    private Runnable whenClosed = () -> {};
    private boolean failed;
    private boolean closed;

    /**
     * Wraps a running query.
     *
     * @param query a query that was started on {@code reader}
     * @param startMillis the query's start time, which date and time functions use for all its rows
     */
    UnreadRows(
            SqlReader reader,
            StatementTraits traits,
            PreparedStatements.Open query,
            long startMillis,
            LongSupplier numbers) {
        this.traits = traits;
        this.reader = reader;
        this.query = query;
        this.startMillis = startMillis;
        this.numbers = numbers;
    }

    public SqlReader reader() {
        return reader;
    }

    public String sql() {
        return traits.sql();
    }

    List<Column> columns() {
        return query.columns();
    }

    /** Returns the size of the row that was read ahead. */
    public long heldBytes() {
        return next == null ? 0 : RowSink.bytes(next);
    }

    public boolean isAtEnd() {
        return next == null;
    }

    /** Returns whether the query is closed and its resources are released. */
    public boolean isClosed() {
        return closed;
    }

    /** Sets a task that runs once, when the query is closed. */
    public void whenClosed(Runnable then) {
        whenClosed = then;
    }

    /**
     * Returns the next page, with at least one row if any is left. Closes the query after the last row or on failure.
     */
    public List<@Nullable Object[]> read(int rowsMax, long bytesMax) throws SqlFailure {
        List<@Nullable Object[]> rows = new ArrayList<>();
        SessionMemory.Account account = reader.limits().account();
        failed = true;
        try {
            reader.run(traits, startMillis, numbers, () -> {
                long bytes = 0;
                for (boolean more = true;
                        more;
                        more = next != null
                                && rows.size() < rowsMax
                                && bytes < bytesMax
                                && (rows.isEmpty() || !account.isScarce())) {
                    if (next != null) {
                        rows.add(next);
                        bytes += RowSink.bytes(next);
                    }
                    next = query.next();
                }
                return true;
            });
            failed = false;
            return rows;
        } finally {
            if (failed || next == null) {
                close();
            }
        }
    }

    /** Closes the query. Idempotent. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        next = null;
        try {
            query.close(failed);
        } catch (SQLException e) {
            // Safe to ignore: closing the connection releases the statement.
        } finally {
            whenClosed.run();
        }
    }
}
