package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.jdbc.internal.metadata.SqliteNames;
import io.quorlite.jdbc.internal.value.JavaTypes;
import io.quorlite.jdbc.internal.value.UtcDates;
import io.quorlite.jdbc.session.Condition;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.converter.GenericConverter;
import org.springframework.data.convert.ReadingConverter;
import org.springframework.data.convert.WritingConverter;
import org.springframework.data.jdbc.core.dialect.DialectResolver;
import org.springframework.data.jdbc.core.dialect.JdbcDialect;
import org.springframework.data.jdbc.core.mapping.JdbcValue;
import org.springframework.data.relational.core.dialect.AbstractDialect;
import org.springframework.data.relational.core.dialect.Dialect;
import org.springframework.data.relational.core.dialect.InsertRenderContext;
import org.springframework.data.relational.core.dialect.InsertRenderContexts;
import org.springframework.data.relational.core.dialect.LimitClause;
import org.springframework.data.relational.core.dialect.LockClause;
import org.springframework.data.relational.core.sql.LockOptions;
import org.springframework.data.relational.core.sql.render.SelectRenderContext;
import org.springframework.jdbc.core.JdbcOperations;

/** The dialect for Spring Data JDBC, which has none for SQLite. */
class SpringDataDialect extends AbstractDialect implements JdbcDialect {
    /** The reason why the database cannot take dates in the default form; null if it can. */
    private final @Nullable SQLException oldDates;

    private SpringDataDialect(@Nullable SQLException oldDates) {
        this.oldDates = oldDates;
    }

    /** The entry point that {@code spring.factories} names. */
    public static final class Provider implements DialectResolver.JdbcDialectProvider {
        @Override
        public Optional<Dialect> getDialect(JdbcOperations database) {
            return Objects.requireNonNull(database.execute(SpringDataDialect::of));
        }
    }

    private static Optional<Dialect> of(Connection connection) throws SQLException {
        if (!SqliteNames.DRIVER_NAME.equals(connection.getMetaData().getDriverName())) {
            return Optional.empty();
        }
        try {
            connection.unwrap(SessionConnection.class).requireUtcDates();
            return Optional.of(translating(null));
        } catch (SQLException e) {
            if (!Condition.DATE_CLASS.sqlState().equals(e.getSQLState())) {
                throw e;
            }
            return Optional.of(translating(e)); // the entities are unknown here, and may have no dates
        }
    }

    private static Dialect translating(@Nullable SQLException oldDates) {
        return new SpringDataDialect(oldDates) {
            @Override
            public SelectRenderContext getSelectContext() {
                return new TextQueries(new SpringDataDialect(oldDates));
            }
        };
    }

    private void requireUtcDates() {
        if (oldDates != null) {
            throw new IllegalStateException(oldDates.getMessage(), oldDates);
        }
    }

    @Override
    public LimitClause limit() {
        return new LimitClause() {
            @Override
            public String getLimit(long limit) {
                return getLimitOffset(limit, 0);
            }

            @Override
            public String getOffset(long offset) {
                return getLimitOffset(-1, offset);
            }

            @Override
            public String getLimitOffset(long limit, long offset) {
                return "LIMIT " + limit + " OFFSET " + offset;
            }

            @Override
            public Position getClausePosition() {
                return Position.AFTER_ORDER_BY;
            }
        };
    }

    @Override
    public LockClause lock() {
        return new LockClause() {
            @Override
            public String getLock(LockOptions options) {
                return ""; // transactions are serializable
            }

            @Override
            public Position getClausePosition() {
                return Position.AFTER_ORDER_BY;
            }
        };
    }

    @Override
    public InsertRenderContext getInsertRenderContext() {
        return InsertRenderContexts.MS_SQL_SERVER; // DEFAULT VALUES
    }

    @Override
    public Collection<Object> getConverters() {
        return List.of(new Reading(), new Writing());
    }

    private static Stream<Class<?>> dateTypes() {
        return Stream.concat(JavaTypes.INSTANTS.stream(), JavaTypes.LOCALS.stream());
    }

    @ReadingConverter
    private final class Reading implements GenericConverter {
        @Override
        public Set<ConvertiblePair> getConvertibleTypes() {
            return Stream.concat(dateTypes(), Stream.of(Boolean.class, BigDecimal.class, BigInteger.class))
                    .flatMap(type ->
                            Stream.of(new ConvertiblePair(String.class, type), new ConvertiblePair(Number.class, type)))
                    .collect(Collectors.toSet());
        }

        @Override
        public @Nullable Object convert(@Nullable Object value, TypeDescriptor from, TypeDescriptor to) {
            if (JavaTypes.isDate(to.getObjectType())) {
                requireUtcDates();
            }
            try {
                // Spring Data may convert a value twice, and a decimal parameter is not a stored value.
                boolean isDecimal = value instanceof BigDecimal || value instanceof BigInteger;
                Object stored = isDecimal ? String.valueOf(value) : JavaTypes.store(value, UtcDates.FORM, null);
                return JavaTypes.read(stored, to.getObjectType(), UtcDates.FORM, null);
            } catch (SQLException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
    }

    /** A replacement for Spring Data's conversion to a {@code Timestamp}, which depends on the JVM's zone. */
    @WritingConverter
    private final class Writing implements GenericConverter {
        @Override
        public Set<ConvertiblePair> getConvertibleTypes() {
            return dateTypes()
                    .map(type -> new ConvertiblePair(type, JdbcValue.class))
                    .collect(Collectors.toSet());
        }

        @Override
        public Object convert(@Nullable Object value, TypeDescriptor from, TypeDescriptor to) {
            requireUtcDates();
            return JdbcValue.of(value, JDBCType.OTHER);
        }
    }
}
