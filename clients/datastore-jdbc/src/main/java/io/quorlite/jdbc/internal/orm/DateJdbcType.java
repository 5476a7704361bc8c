package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.value.UtcDates;
import java.sql.CallableStatement;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import org.hibernate.type.descriptor.ValueBinder;
import org.hibernate.type.descriptor.ValueExtractor;
import org.hibernate.type.descriptor.WrapperOptions;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.descriptor.jdbc.BasicBinder;
import org.hibernate.type.descriptor.jdbc.BasicExtractor;
import org.hibernate.type.descriptor.jdbc.JdbcLiteralFormatter;
import org.hibernate.type.descriptor.jdbc.JdbcType;
import org.hibernate.type.spi.TypeConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * A replacement for one of Hibernate's date and time types that leaves the conversion to the driver. Hibernate's own
 * types pass a local value through a {@code Timestamp}, which depends on the JVM's zone and on
 * {@code hibernate.jdbc.time_zone}.
 */
record DateJdbcType(JdbcType replaced) implements JdbcType {
    @Override
    public int getJdbcTypeCode() {
        return replaced.getJdbcTypeCode();
    }

    @Override
    public int getDefaultSqlTypeCode() {
        return replaced.getDefaultSqlTypeCode();
    }

    @Override
    public int getDdlTypeCode() {
        return replaced.getDdlTypeCode();
    }

    @Override
    @SuppressWarnings("removal") // Hibernate 6.6 lacks the replacement
    public <T> JavaType<T> getJdbcRecommendedJavaTypeMapping(Integer length, Integer scale, TypeConfiguration types) {
        return replaced.getJdbcRecommendedJavaTypeMapping(length, scale, types);
    }

    @Override
    public JavaType<?> getRecommendedJavaType(Integer length, Integer scale, TypeConfiguration types) {
        return replaced.getRecommendedJavaType(length, scale, types);
    }

    private Class<?> carrier(JavaType<?> type) {
        return DateKind.carrier(type.getJavaTypeClass(), getDefaultSqlTypeCode());
    }

    private <X> Object unwrap(JavaType<X> type, X value, WrapperOptions options) {
        return type.unwrap(value, carrier(type), options);
    }

    @Override
    public <X> JdbcLiteralFormatter<X> getJdbcLiteralFormatter(JavaType<X> type) {
        return (sql, value, dialect, options) ->
                sql.appendSql("'" + UtcDates.format(unwrap(type, value, options)) + "'");
    }

    @Override
    public <X> ValueBinder<X> getBinder(JavaType<X> type) {
        return binder(type, this, (sql, value, index, options) -> sql.setObject(index, unwrap(type, value, options)));
    }

    /** The step that binds a value other than null. */
    interface Bind<X> {
        void apply(PreparedStatement sql, X value, int index, WrapperOptions options) throws SQLException;
    }

    /** Returns a binder for prepared statements, which rejects the calls of procedures. */
    static <X> ValueBinder<X> binder(JavaType<X> type, JdbcType jdbcType, Bind<X> bind) {
        return new BasicBinder<>(type, jdbcType) {
            @Override
            protected void doBind(PreparedStatement sql, X value, int index, WrapperOptions options)
                    throws SQLException {
                bind.apply(sql, value, index, options);
            }

            @Override
            protected void doBind(CallableStatement call, X value, String name, WrapperOptions options)
                    throws SQLException {
                throw noProcedures();
            }
        };
    }

    @Override
    public <X> ValueExtractor<X> getExtractor(JavaType<X> type) {
        return new BasicExtractor<>(type, this) {
            @Override
            protected @Nullable X doExtract(ResultSet row, int column, WrapperOptions options) throws SQLException {
                return type.wrap(row.getObject(column, carrier(type)), options);
            }

            @Override
            protected X doExtract(CallableStatement call, int index, WrapperOptions options) throws SQLException {
                throw noProcedures();
            }

            @Override
            protected X doExtract(CallableStatement call, String name, WrapperOptions options) throws SQLException {
                throw noProcedures();
            }
        };
    }

    private static SQLException noProcedures() {
        return new SQLFeatureNotSupportedException("SQLite has no stored procedures");
    }
}
