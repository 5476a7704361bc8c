package io.quorlite.jdbc.internal.orm;

import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.jdbc.internal.metadata.SqliteNames;
import io.quorlite.jdbc.internal.value.DateStorage;
import io.quorlite.jdbc.internal.value.JavaTypes;
import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.temporal.Temporal;
import java.util.Collection;
import java.util.Date;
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
import org.springframework.jdbc.core.JdbcOperations;

/** The dialect for Spring Data JDBC, which has none for SQLite. */
final class SpringDataDialect extends AbstractDialect implements JdbcDialect {
    private static final List<Class<?>> TIMES =
            List.of(LocalDate.class, LocalTime.class, LocalDateTime.class, Instant.class, OffsetDateTime.class);

    private final DateStorage dates;

    private SpringDataDialect(DateStorage dates) {
        this.dates = dates;
    }

    /** The entry point that {@code spring.factories} names. */
    public static final class Provider implements DialectResolver.JdbcDialectProvider {
        @Override
        public Optional<Dialect> getDialect(JdbcOperations database) {
            return Objects.requireNonNull(database.execute((Connection connection) ->
                    SqliteNames.DRIVER_NAME.equals(connection.getMetaData().getDriverName())
                            ? Optional.<Dialect>of(new SpringDataDialect(
                                    connection.unwrap(SessionConnection.class).dates()))
                            : Optional.<Dialect>empty()));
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
        return dates.dateClass() == DateStorage.DateClass.ISO
                ? List.of(new Reading(), new Writing())
                : List.of(new Reading());
    }

    @ReadingConverter
    private final class Reading implements GenericConverter {
        @Override
        public Set<ConvertiblePair> getConvertibleTypes() {
            return Stream.concat(TIMES.stream(), Stream.of(Boolean.class, Date.class))
                    .flatMap(type ->
                            Stream.of(new ConvertiblePair(String.class, type), new ConvertiblePair(Number.class, type)))
                    .collect(Collectors.toSet());
        }

        @Override
        public @Nullable Object convert(@Nullable Object value, TypeDescriptor from, TypeDescriptor to) {
            try {
                return JavaTypes.read(JavaTypes.store(value, dates, null), to.getObjectType(), dates, null);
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
            return TIMES.stream()
                    .map(type -> new ConvertiblePair(type, JdbcValue.class))
                    .collect(Collectors.toSet());
        }

        @Override
        public Object convert(@Nullable Object value, TypeDescriptor from, TypeDescriptor to) {
            return JdbcValue.of(value == null ? null : dates.store((Temporal) value), JDBCType.VARCHAR);
        }
    }
}
