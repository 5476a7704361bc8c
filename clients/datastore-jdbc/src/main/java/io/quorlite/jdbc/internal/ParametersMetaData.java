package io.quorlite.jdbc.internal;

import java.sql.ParameterMetaData;
import java.sql.SQLException;
import java.sql.Types;

/**
 * The metadata of a statement's parameters. SQLite's parameters are untyped, so only their count is fetched from the
 * database.
 */
final class ParametersMetaData implements ParameterMetaData {
    interface Count {
        int get() throws SQLException;
    }

    private final Count count;

    ParametersMetaData(Count count) {
        this.count = count;
    }

    @Override
    public int getParameterCount() throws SQLException {
        return count.get();
    }

    @Override
    public int getParameterType(int parameter) {
        return Types.VARCHAR;
    }

    @Override
    public String getParameterTypeName(int parameter) {
        return "VARCHAR";
    }

    @Override
    public String getParameterClassName(int parameter) {
        return Object.class.getName();
    }

    @Override
    public int getParameterMode(int parameter) {
        return parameterModeIn;
    }

    @Override
    public int isNullable(int parameter) {
        return parameterNullable;
    }

    @Override
    public boolean isSigned(int parameter) {
        return true;
    }

    @Override
    public int getPrecision(int parameter) {
        return 0;
    }

    @Override
    public int getScale(int parameter) {
        return 0;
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
