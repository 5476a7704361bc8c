package io.quorlite.jdbc.internal.orm;

import java.sql.CallableStatement;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import org.hibernate.type.descriptor.ValueBinder;
import org.hibernate.type.descriptor.ValueExtractor;
import org.hibernate.type.descriptor.WrapperOptions;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.descriptor.jdbc.BasicBinder;
import org.hibernate.type.descriptor.jdbc.BasicExtractor;
import org.hibernate.type.descriptor.jdbc.TimeUtcAsJdbcTimeJdbcType;
import org.jspecify.annotations.Nullable;

/** The mapping of an {@link OffsetTime} to its time of day in UTC. Hibernate's own mapping adds the JVM's offset. */
final class UtcTimeType extends TimeUtcAsJdbcTimeJdbcType {
    private static final long serialVersionUID = 1;

    @Override
    public <X> ValueBinder<X> getBinder(JavaType<X> type) {
        return new BasicBinder<>(type, this) {
            @Override
            protected void doBind(PreparedStatement sql, X value, int index, WrapperOptions options)
                    throws SQLException {
                OffsetTime time = type.unwrap(value, OffsetTime.class, options);
                sql.setObject(
                        index, time.toLocalTime().minusSeconds(time.getOffset().getTotalSeconds()));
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
                LocalTime stored = row.getObject(column, LocalTime.class);
                return stored == null ? null : type.wrap(OffsetTime.of(stored, ZoneOffset.UTC), options);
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
