package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.metadata.ColumnTypes;
import io.quorlite.jdbc.internal.value.DateForm;
import io.quorlite.jdbc.internal.value.Getters;
import io.quorlite.jdbc.internal.value.JavaTypes;
import io.quorlite.jdbc.internal.value.JooqStrings;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A forward-only result set that fetches its rows page by page. {@link Getters} converts the values to Java types. */
final class PagedResultSet implements Getters, GettersByLabel, ReadOnlyRows {
    private final @Nullable SessionStatement statement;
    private final List<Column> columns;
    private final RowCursor rows;
    private final DateForm dates;
    private @Nullable JooqStrings jooqStrings;
    private @Nullable Map<String, Integer> columnIndexes; // column indexes by lower-case label; built lazily
    private @Nullable Object last;
    private boolean closed;

    /**
     * Creates a result set over a row cursor.
     *
     * @param statement the statement that produced the rows; null for rows that the driver generates, such as those of
     *     {@code DatabaseMetaData}
     */
    PagedResultSet(@Nullable SessionStatement statement, List<Column> columns, RowCursor rows, DateForm dates) {
        this.statement = statement;
        this.columns = columns;
        this.rows = rows;
        this.dates = dates;
    }

    @Override
    public DateForm dates() {
        return dates;
    }

    @Override
    public JooqStrings jooqStrings() {
        if (jooqStrings == null) {
            jooqStrings = new JooqStrings();
        }
        return jooqStrings;
    }

    @Override
    public int declaredScale(int column) {
        return ColumnTypes.decimalScale(columns.get(column - 1).declaredType());
    }

    @Override
    public @Nullable Object value(int column) throws SQLException {
        @Nullable Object[] row = rows.row();
        if (column < 1 || column > columns.size()) {
            throw SqlExceptions.of(
                    Condition.PARAMETERS,
                    "column index " + column + " is out of range: the column count is " + columns.size());
        }
        if (row.length < column) {
            requireOpen();
            throw SqlExceptions.of(
                    Condition.CURSOR_ENDED,
                    "the result set is not positioned on a row; call next() and check that it returns true");
        }
        last = row[column - 1];
        return last;
    }

    @Override
    public @Nullable Object getObject(int column) throws SQLException {
        Object value = value(column);
        boolean isShell =
                statement != null && statement.transactionState.dates().equals(ConnectionDates.SHELL);
        return JavaTypes.isFinite(value) && declaredScale(column) > 0 && !isShell
                ? getBigDecimal(column)
                : JavaTypes.object(value);
    }

    @Override
    public boolean next() throws SQLException {
        requireOpen();
        last = null;
        return rows.next();
    }

    @Override
    public boolean wasNull() {
        return last == null;
    }

    @Override
    public int findColumn(String label) throws SQLException {
        if (columnIndexes == null) {
            columnIndexes = new HashMap<>();
            for (int i = 0; i < columns.size(); i++) {
                columnIndexes.putIfAbsent(columns.get(i).label().toLowerCase(Locale.ROOT), i + 1);
            }
        }
        Integer number = columnIndexes.get(label.toLowerCase(Locale.ROOT));
        if (number == null) {
            throw new SQLException("the result set has no column \"" + label + "\"", "42703");
        }
        return number;
    }

    @Override
    public ResultSetMetaData getMetaData() throws SQLException {
        requireOpen();
        return new ColumnsMetaData(columns, rows::row);
    }

    @Override
    public void close() throws SQLException {
        if (!closed) {
            closed = true;
            rows.close();
            if (statement != null) {
                statement.closed(this);
            }
        }
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    private void requireOpen() throws SQLException {
        if (closed) {
            throw SqlExceptions.of(Condition.CURSOR_ENDED, "the result set is closed");
        }
    }

    @Override
    public @Nullable Statement getStatement() {
        return statement;
    }

    @Override
    public boolean isBeforeFirst() throws SQLException {
        return !rows.finished() && rows.number() == 0 && rows.hasNext();
    }

    @Override
    public boolean isAfterLast() {
        return rows.finished();
    }

    @Override
    public boolean isFirst() {
        return rows.number() == 1;
    }

    @Override
    public boolean isLast() throws SQLException {
        return rows.number() > 0 && (rows.number() == rows.limit() || !rows.hasNext());
    }

    @Override
    public int getRow() {
        return (int) rows.number();
    }

    @Override
    public int getFetchSize() {
        return rows.fetchSize();
    }

    @Override
    public void setFetchSize(int size) throws SQLException {
        rows.fetchSize(StatementOptions.checkedFetchSize(size));
    }

    @Override
    public int getType() {
        return TYPE_FORWARD_ONLY;
    }

    @Override
    public int getConcurrency() {
        return CONCUR_READ_ONLY;
    }

    @Override
    public int getHoldability() {
        return CLOSE_CURSORS_AT_COMMIT;
    }

    @Override
    public int getFetchDirection() {
        return FETCH_FORWARD;
    }

    @Override
    public void setFetchDirection(int direction) throws SQLException {
        if (direction != FETCH_FORWARD) {
            throw SqlExceptions.unsupported("only FETCH_FORWARD is supported: result sets are forward-only");
        }
    }

    @Override
    public boolean rowUpdated() {
        return false;
    }

    @Override
    public boolean rowInserted() {
        return false;
    }

    @Override
    public boolean rowDeleted() {
        return false;
    }

    @Override
    public @Nullable String getCursorName() {
        return null;
    }

    @Override
    public @Nullable SQLWarning getWarnings() {
        return null;
    }

    @Override
    public void clearWarnings() {}

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Wrapped.unwrap(this, type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}
