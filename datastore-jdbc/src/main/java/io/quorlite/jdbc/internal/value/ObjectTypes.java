package io.quorlite.jdbc.internal.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The conversions for {@code getObject(column, class)}. SQL NULL becomes null, and a non-numeric value is rejected
 * instead of being read as 0.
 */
public final class ObjectTypes {
    private interface Conversion {
        @Nullable Object of(Object value) throws SQLException;
    }

    private static final Map<Class<?>, Conversion> KNOWN = Map.ofEntries(
            Map.entry(Object.class, ObjectTypes::object),
            Map.entry(String.class, Storage::toText),
            Map.entry(byte[].class, Storage::toBytes),
            Map.entry(Boolean.class, value -> Storage.toLong(value) != 0),
            Map.entry(Byte.class, value -> (byte) integer(value, Byte.MIN_VALUE, Byte.MAX_VALUE)),
            Map.entry(Short.class, value -> (short) integer(value, Short.MIN_VALUE, Short.MAX_VALUE)),
            Map.entry(Integer.class, value -> (int) integer(value, Integer.MIN_VALUE, Integer.MAX_VALUE)),
            Map.entry(Long.class, value -> integer(value, Long.MIN_VALUE, Long.MAX_VALUE)),
            Map.entry(Float.class, value -> number(value).floatValue()),
            Map.entry(Double.class, value -> number(value).doubleValue()),
            Map.entry(BigDecimal.class, ObjectTypes::decimal),
            Map.entry(BigInteger.class, value -> decimal(value).toBigInteger()),
            Map.entry(UUID.class, value -> UUID.fromString(value.toString())),
            Map.entry(Blob.class, value -> new MemoryBlob(Objects.requireNonNull(Storage.toBytes(value)))),
            Map.entry(Clob.class, value -> new MemoryClob(String.valueOf(Storage.toText(value)))),
            Map.entry(Timestamp.class, ObjectTypes::timestamp),
            Map.entry(java.util.Date.class, ObjectTypes::timestamp),
            Map.entry(Date.class, value -> map(timestamp(value), moment -> new Date(moment.getTime()))),
            Map.entry(Time.class, value -> map(timestamp(value), moment -> new Time(moment.getTime()))),
            Map.entry(LocalDateTime.class, DateTimes::local),
            Map.entry(LocalDate.class, value -> map(DateTimes.local(value), LocalDateTime::toLocalDate)),
            Map.entry(LocalTime.class, value -> map(DateTimes.local(value), LocalDateTime::toLocalTime)),
            Map.entry(Instant.class, value -> map(timestamp(value), Timestamp::toInstant)),
            Map.entry(ZonedDateTime.class, value -> map(timestamp(value), ObjectTypes::inDefaultZone)),
            Map.entry(
                    OffsetDateTime.class,
                    value -> map(
                            timestamp(value), moment -> inDefaultZone(moment).toOffsetDateTime())));

    private static final Set<Class<?>> INSTANTS = Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class);

    private ObjectTypes() {}

    /** Converts an SQLite value to {@code type}. */
    public static @Nullable Object as(@Nullable Object value, Class<?> type, DateStorage dates) throws SQLException {
        Conversion conversion = KNOWN.get(type);
        if (conversion == null) {
            throw SqlExceptions.unsupported("conversion to " + type.getName() + " is not supported");
        }
        if (value == null) {
            return null;
        }
        try {
            if (dates.dateClass() == DateStorage.DateClass.ISO && INSTANTS.contains(type) && value instanceof String) {
                Timestamp moment = DateTimes.timestamp(value, DateTimes.UTC);
                return moment == null ? null : conversion.of(moment.toInstant().toString());
            }
            boolean isDate = java.util.Date.class.isAssignableFrom(type) || Temporal.class.isAssignableFrom(type);
            return conversion.of(isDate ? Objects.requireNonNull(dates.load(value, TimeZone.getDefault())) : value);
        } catch (DateTimeException | IllegalArgumentException e) {
            throw Getters.conversionError(type.getSimpleName(), value);
        }
    }

    private static Number number(Object value) {
        return value instanceof Number number ? number : decimal(value);
    }

    /**
     * Truncates a column value to an integer, and checks that the result is between {@code min} and {@code max},
     * inclusive.
     */
    private static long integer(Object value, long min, long max) {
        if (value instanceof Long number && number >= min && number <= max) {
            return number;
        }
        BigInteger number = decimal(value).toBigInteger();
        if (number.compareTo(BigInteger.valueOf(min)) < 0 || number.compareTo(BigInteger.valueOf(max)) > 0) {
            throw new IllegalArgumentException("the value is out of range");
        }
        return number.longValue();
    }

    private static BigDecimal decimal(Object value) {
        return new BigDecimal(String.valueOf(Storage.toText(value)));
    }

    private static @Nullable Timestamp timestamp(Object value) {
        return DateTimes.timestamp(value, TimeZone.getDefault());
    }

    private static ZonedDateTime inDefaultZone(Timestamp moment) {
        return moment.toInstant().atZone(ZoneId.systemDefault());
    }

    private static <T, R> @Nullable R map(@Nullable T value, Function<T, R> change) {
        return value == null ? null : change.apply(value);
    }

    /**
     * Converts an SQLite value to the object that {@code getObject()} returns. An integer becomes an {@link Integer} if
     * it fits.
     */
    public static @Nullable Object object(@Nullable Object value) {
        if (value instanceof Long number && number.intValue() == number) {
            return number.intValue();
        }
        return value instanceof byte[] bytes ? bytes.clone() : value;
    }
}
