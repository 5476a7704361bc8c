package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.metadata.ColumnTypes;
import io.quorlite.jdbc.internal.value.JavaTypes;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import java.math.BigDecimal;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a result's columns. An expression has no declared type, so the type of its value in the current row
 * is reported.
 */
final class ColumnsMetaData implements ResultSetMetaData {
    private final List<Column> columns;
    private final Supplier<@Nullable Object[]> row;

    /**
     * Creates the metadata for a result set's columns.
     *
     * @param row supplies the result set's current row, or an empty array if there is none
     */
    ColumnsMetaData(List<Column> columns, Supplier<@Nullable Object[]> row) {
        this.columns = columns;
        this.row = row;
    }

    private Column column(int number) throws SQLException {
        if (number < 1 || number > columns.size()) {
            throw SqlExceptions.of(
                    Condition.PARAMETERS,
                    "column index " + number + " is out of range: the column count is " + columns.size());
        }
        return columns.get(number - 1);
    }

    private @Nullable Object value(int number) {
        @Nullable Object[] values = row.get();
        return number <= values.length ? values[number - 1] : null;
    }

    @Override
    public int getColumnCount() {
        return columns.size();
    }

    @Override
    public String getColumnLabel(int number) throws SQLException {
        return column(number).label();
    }

    @Override
    public String getColumnName(int number) throws SQLException {
        return column(number).label();
    }

    @Override
    public String getTableName(int number) throws SQLException {
        String table = column(number).table();
        return table == null ? "" : table;
    }

    @Override
    public String getSchemaName(int number) throws SQLException {
        column(number);
        return "";
    }

    @Override
    public String getCatalogName(int number) throws SQLException {
        column(number);
        return "";
    }

    @Override
    public String getColumnTypeName(int number) throws SQLException {
        return ColumnTypes.name(column(number).declaredType(), value(number));
    }

    @Override
    public int getColumnType(int number) throws SQLException {
        int type = ColumnTypes.type(getColumnTypeName(number));
        return type == Types.INTEGER && JavaTypes.object(value(number)) instanceof Long ? Types.BIGINT : type;
    }

    /** Returns the class of the value that {@code getObject()} returns for the current row. */
    @Override
    public String getColumnClassName(int number) throws SQLException {
        if (ColumnTypes.decimalScale(column(number).declaredType()) > 0 && JavaTypes.isFinite(value(number))) {
            return BigDecimal.class.getName();
        }
        Object object = JavaTypes.object(value(number));
        return object == null ? Object.class.getName() : object.getClass().getName();
    }

    @Override
    public int getPrecision(int number) throws SQLException {
        return ColumnTypes.argument(column(number).declaredType(), 0);
    }

    @Override
    public int getScale(int number) throws SQLException {
        return ColumnTypes.argument(column(number).declaredType(), 1);
    }

    @Override
    public int isNullable(int number) throws SQLException {
        return column(number).notNull() ? columnNoNulls : columnNullable;
    }

    @Override
    public boolean isAutoIncrement(int number) throws SQLException {
        return column(number).autoIncrement();
    }

    @Override
    public boolean isSigned(int number) throws SQLException {
        return switch (ColumnTypes.affinity(getColumnTypeName(number))) {
            case TEXT, BLOB -> false;
            case INTEGER, REAL, NUMERIC -> true;
        };
    }

    @Override
    public int getColumnDisplaySize(int number) throws SQLException {
        column(number);
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean isCaseSensitive(int number) {
        return true;
    }

    @Override
    public boolean isSearchable(int number) {
        return true;
    }

    @Override
    public boolean isCurrency(int number) {
        return false;
    }

    @Override
    public boolean isReadOnly(int number) {
        return true;
    }

    @Override
    public boolean isWritable(int number) {
        return false;
    }

    @Override
    public boolean isDefinitelyWritable(int number) {
        return false;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Wrapped.unwrap(this, type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}
