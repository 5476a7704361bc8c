package io.quorlite.internal.sql.statement;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.StatementAllowance;
import io.quorlite.internal.sql.common.TransactionRandom;
import io.quorlite.jdbc.session.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a query that its client has not fetched yet. SQLite produces them on demand, so the query's connection
 * keeps its read transaction open until all are fetched. Not thread-safe.
 */
public final class UnreadRows {
    private final SqlReader reader;
    private final StatementTraits traits;
    private final List<SqlValue> parameters;
    private final StatementAllowance allowance;
    private final long startMillis;
    private final TransactionRandom.KeyStream numbers;
    private PreparedStatements.@Nullable Open query; // null until the query has started, and after it has failed
    private @Nullable List<Column> columns;
    private @Nullable Object @Nullable [] next; // read one row ahead, to recognize the last page
    private long returnedRows;
    private @Nullable ResultHash returnedHash; // null if the rows depend on the snapshot alone
    private Runnable whenClosed = () -> {};
    private boolean failed;
    private boolean closed;

    /**
     * Creates a query, which the first {@link #read} starts. Takes ownership of {@code allowance}.
     *
     * @param startMillis the query's start time, which date and time functions use for all its rows
     */
    UnreadRows(
            SqlReader reader,
            StatementTraits traits,
            List<SqlValue> parameters,
            StatementAllowance allowance,
            long startMillis,
            TransactionRandom.KeyStream numbers) {
        this.traits = traits;
        this.reader = reader;
        this.parameters = parameters;
        this.allowance = allowance;
        this.startMillis = startMillis;
        this.numbers = numbers;
    }

    public SqlReader reader() {
        return reader;
    }

    public String sql() {
        return traits.sql();
    }

    /** Returns the result columns, or null if the statement has no result set. */
    @Nullable List<Column> columns() {
        return columns;
    }

    /** Returns the size of the row that was read ahead, and of the parameters. */
    public long heldBytes() {
        return next == null
                ? 0
                : RowSink.bytes(next)
                        + parameters.stream().mapToLong(SqlValue::bytes).sum();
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
        if (closed) {
            return List.of();
        }
        failed = true;
        try {
            List<@Nullable Object[]> rows = reader.run(allowance, () -> {
                try {
                    return page(rowsMax, bytesMax);
                } catch (SQLException e) {
                    closeQuery(true);
                    throw e;
                }
            });
            if (next != null) {
                noteReturned(rows);
            }
            failed = false;
            return rows;
        } finally {
            if (failed || next == null) {
                close();
            }
        }
    }

    private List<@Nullable Object[]> page(int rowsMax, long bytesMax) throws SQLException, SqlFailure {
        reader.setContext(startMillis, numbers);
        PreparedStatements.Open open = query != null ? query : start();
        List<@Nullable Object[]> rows = new ArrayList<>();
        SessionMemory.Account account = reader.limits().account();
        long bytes = 0;
        while (open != null
                && next != null
                && (rows.isEmpty() || (rows.size() < rowsMax && bytes < bytesMax && !account.isScarce()))) {
            rows.add(next);
            bytes += RowSink.bytes(next);
            next = open.next();
        }
        return rows;
    }

    /** Starts the query, and skips the rows that the client has received from a run with a lower allowance. */
    private PreparedStatements.@Nullable Open start() throws SQLException, SqlFailure {
        numbers.rewind();
        PreparedStatements.Open open = reader.open(traits.sql(), parameters);
        query = open;
        if (open != null) {
            columns = open.columns();
            if (returnedRows > 0) {
                skipReturned(open);
            }
            next = open.next();
        }
        return open;
    }

    private void noteReturned(List<@Nullable Object[]> rows) {
        returnedRows += rows.size();
        if (!traits.functions().isEmpty() || traits.demand().matches() > 0) {
            ResultHash hash = returnedHash != null ? returnedHash : new ResultHash(0);
            returnedHash = hash;
            rows.forEach(hash::row);
        }
    }

    private void skipReturned(PreparedStatements.Open open) throws SQLException, SqlFailure {
        SessionMemory.Account account = reader.limits().account();
        long usedBytes = account.usedBytes();
        ResultHash hash = new ResultHash(0);
        long skipped = 0;
        for (@Nullable Object[] row; skipped < returnedRows && (row = open.next()) != null; skipped++) {
            hash.row(row);
            account.settle(usedBytes);
        }
        if (skipped < returnedRows || (returnedHash != null && !returnedHash.hasSameRows(hash))) {
            throw new SqlFailure(
                    SqlFailure.Kind.TOO_LARGE,
                    "the query had to start again for a large value or a long pattern, and its first rows then"
                            + " differed; add ORDER BY, and bind the current time as a parameter");
        }
    }

    /** Closes the query. Idempotent. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            closeQuery(failed);
        } catch (SQLException e) {
            // Safe to ignore: closing the connection releases the statement.
        } finally {
            allowance.close();
            reader.cursorClosed();
            whenClosed.run();
        }
    }

    private void closeQuery(boolean aborted) throws SQLException {
        PreparedStatements.Open open = query;
        query = null;
        next = null;
        if (open != null) {
            open.close(aborted);
        }
    }
}
