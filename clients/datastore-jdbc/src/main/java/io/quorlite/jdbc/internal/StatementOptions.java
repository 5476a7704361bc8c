package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** The settings of a JDBC statement, and the methods that all statement types share. */
abstract class StatementOptions implements Statement {
    private int maxRows;
    private int fetchSize;
    private int timeoutSeconds;
    private int maxFieldSize;
    private boolean poolable;
    private boolean closeOnCompletion;
    private volatile boolean closed;

    /** Returns {@code rows} if it is a valid fetch size. */
    static int checkedFetchSize(int rows) throws SQLException {
        return notNegative(rows, "the fetch size");
    }

    /**
     * Returns the number of rows to request in the first page of each result, capped by {@code getMaxRows()}.
     *
     * @param severalResults whether the request has several statements or parameter sets. The first pages of all its
     *     results share one response, so without a fetch size they are kept small
     */
    final int firstPage(boolean severalResults) {
        int rows = fetchSize == 0 && severalResults ? Request.PAGE_ROWS : RowCursor.pageRows(fetchSize);
        return maxRows == 0 ? rows : Math.min(rows, maxRows);
    }

    /** Returns the shorter of the query timeout and the connection's network timeout, or 0 if neither is set. */
    final int timeoutMillis(int networkTimeoutMillis) {
        long own = timeoutSeconds == 0 ? Integer.MAX_VALUE : timeoutSeconds * 1000L;
        long shorter = Math.min(own, networkTimeoutMillis == 0 ? Integer.MAX_VALUE : networkTimeoutMillis);
        return shorter == Integer.MAX_VALUE ? 0 : (int) shorter;
    }

    void requireOpen() throws SQLException {
        if (closed) {
            throw SqlExceptions.of(Condition.OTHER, "the statement is closed");
        }
    }

    private static int notNegative(int value, String what) throws SQLException {
        if (value < 0) {
            throw SqlExceptions.of(
                    Condition.OTHER, what + " must not be negative: " + value + "; use 0 for the default");
        }
        return value;
    }

    @Override
    public void close() throws SQLException {
        closed = true;
    }

    @Override
    public final boolean isClosed() {
        return closed;
    }

    @Override
    public final int getMaxRows() {
        return maxRows;
    }

    @Override
    public final void setMaxRows(int rows) throws SQLException {
        requireOpen();
        maxRows = notNegative(rows, "the maximum number of rows");
    }

    @Override
    public final int getFetchSize() {
        return fetchSize;
    }

    @Override
    public final void setFetchSize(int rows) throws SQLException {
        requireOpen();
        fetchSize = checkedFetchSize(rows);
    }

    @Override
    public final int getQueryTimeout() {
        return timeoutSeconds;
    }

    @Override
    public final void setQueryTimeout(int seconds) throws SQLException {
        requireOpen();
        timeoutSeconds = notNegative(seconds, "the query timeout");
    }

    /**
     * Returns the value passed to {@code setMaxFieldSize()}. The limit has no effect: column values are never
     * truncated.
     */
    @Override
    public final int getMaxFieldSize() {
        return maxFieldSize;
    }

    @Override
    public final void setMaxFieldSize(int bytes) throws SQLException {
        maxFieldSize = notNegative(bytes, "the maximum field size");
    }

    @Override
    public final void closeOnCompletion() throws SQLException {
        requireOpen();
        closeOnCompletion = true;
    }

    @Override
    public final boolean isCloseOnCompletion() {
        return closeOnCompletion;
    }

    @Override
    public final boolean isPoolable() {
        return poolable;
    }

    @Override
    public final void setPoolable(boolean on) {
        poolable = on;
    }

    /** Does nothing: the driver has no escape processing, and passes SQL to SQLite unchanged. */
    @Override
    public final void setEscapeProcessing(boolean on) {}

    @Override
    public final void setCursorName(String name) {}

    @Override
    public final int getFetchDirection() {
        return ResultSet.FETCH_FORWARD;
    }

    /** Ignores a valid direction, which JDBC defines as a hint. */
    @Override
    public final void setFetchDirection(int direction) throws SQLException {
        if (direction != ResultSet.FETCH_FORWARD
                && direction != ResultSet.FETCH_REVERSE
                && direction != ResultSet.FETCH_UNKNOWN) {
            throw SqlExceptions.unsupported("unknown fetch direction " + direction + "; use FETCH_FORWARD");
        }
    }

    @Override
    public final int getResultSetType() {
        return ResultSet.TYPE_FORWARD_ONLY;
    }

    @Override
    public final int getResultSetConcurrency() {
        return ResultSet.CONCUR_READ_ONLY;
    }

    @Override
    public final int getResultSetHoldability() {
        return ResultSet.CLOSE_CURSORS_AT_COMMIT;
    }

    @Override
    public final @Nullable SQLWarning getWarnings() {
        return null;
    }

    @Override
    public final void clearWarnings() {}

    @Override
    public final <T> T unwrap(Class<T> type) throws SQLException {
        return Wrapped.unwrap(this, type);
    }

    @Override
    public final boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}
