package io.quorlite.jdbc.internal.value;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.DecimalText;
import java.io.InputStream;
import java.io.Reader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Currency;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The table of the Java types that the driver supports, and of how each is stored and read. A value comes back as it
 * was written, or the call fails. Setters, getters and the dialects all use this table.
 */
public final class JavaTypes {
    /** The types that denote a point on the time line, or a time of day with an offset. They are stored in UTC. */
    public static final Set<Class<?>> INSTANTS = Set.of(
            Instant.class,
            OffsetDateTime.class,
            ZonedDateTime.class,
            OffsetTime.class,
            Timestamp.class,
            Date.class,
            Calendar.class);

    /** The types that denote a date or a time without a zone. They are stored as written. */
    public static final Set<Class<?>> LOCALS =
            Set.of(LocalDateTime.class, LocalDate.class, LocalTime.class, java.sql.Date.class, Time.class);

    private interface Conversion<T> {
        @Nullable Object of(T value) throws SQLException;
    }

    /** @param read converts a stored value that is not NULL; null if the type can only be written */
    private record Mapping(
            Conversion<Object> store, @Nullable Conversion<Object> read) {}

    /** The types other than dates. A subclass has the mapping of the first type that it extends. */
    private static final Map<Class<?>, Mapping> TABLE = new LinkedHashMap<>();

    static {
        add(String.class, Storage::wellFormed, Storage::toText);
        add(byte[].class, byte[]::clone, Storage::toBytes);
        add(Boolean.class, truth -> truth ? 1L : 0L, Numbers::truth);
        add(Byte.class, Byte::longValue, v -> (byte) Numbers.integer(v, Byte.MIN_VALUE, Byte.MAX_VALUE, "a byte"));
        add(Short.class, Short::longValue, v ->
                (short) Numbers.integer(v, Short.MIN_VALUE, Short.MAX_VALUE, "a short"));
        add(Integer.class, Integer::longValue, v ->
                (int) Numbers.integer(v, Integer.MIN_VALUE, Integer.MAX_VALUE, "an int"));
        add(Long.class, number -> number, v -> Numbers.integer(v, Long.MIN_VALUE, Long.MAX_VALUE, "a long"));
        add(Float.class, number -> real(number), Numbers::single);
        add(Double.class, JavaTypes::real, Numbers::real);
        add(BigDecimal.class, number -> new DecimalText(number.toString()), Numbers::decimal);
        add(BigInteger.class, number -> new DecimalText(number.toString()), Numbers::bigInteger);
        add(Blob.class, Storage::read, v -> new MemoryBlob(Objects.requireNonNull(Storage.toBytes(v))));
        add(Clob.class, Storage::read, v -> new MemoryClob(text(v)));
        add(InputStream.class, stream -> Storage.read(stream, Long.MAX_VALUE), null);
        add(Reader.class, reader -> Storage.read(reader, Long.MAX_VALUE), null);
        add(CharSequence.class, text -> Storage.wellFormed(text.toString()), null);
        add(Enum.class, Object::toString, null);
        addText(Character.class, JavaTypes::character);
        addText(UUID.class, UUID::fromString);
        addText(URI.class, URI::create);
        addText(URL.class, JavaTypes::url);
        addText(Currency.class, Currency::getInstance);
        addText(ZoneId.class, ZoneId::of);
        addText(Duration.class, Duration::parse);
        addText(Period.class, Period::parse);
        addText(Year.class, text -> Year.of(Integer.parseInt(text)));
        addText(YearMonth.class, YearMonth::parse);
        addText(MonthDay.class, MonthDay::parse);
    }

    private JavaTypes() {}

    private static <T> void add(Class<T> type, Conversion<T> store, @Nullable Conversion<Object> read) {
        TABLE.put(type, new Mapping(value -> store.of(type.cast(value)), read));
    }

    private static <T> void addText(Class<T> type, Function<String, T> parser) {
        add(type, value -> Storage.wellFormed(value.toString()), stored -> parser.apply(text(stored)));
    }

    /** Returns whether a type is one of the {@link #INSTANTS} or {@link #LOCALS}. */
    public static boolean isDate(Class<?> type) {
        return INSTANTS.contains(type) || LOCALS.contains(type);
    }

    /**
     * Converts a Java value to a parameter value.
     *
     * @param zone the zone of the {@code Calendar} that the application passed; null if it passed none
     */
    public static @Nullable Object store(@Nullable Object value, DateForm dates, @Nullable TimeZone zone)
            throws SQLException {
        if (value == null) {
            return null;
        }
        Mapping exact = TABLE.get(value.getClass());
        if (exact != null) {
            return exact.store.of(value);
        }
        if (value instanceof Date || value instanceof Calendar || isDate(value.getClass())) {
            Object date = value instanceof Calendar calendar ? calendar.getTime() : value;
            try {
                return dates.toParameter(date, zone);
            } catch (DateTimeException e) {
                throw new SQLDataException("cannot bind the date " + date + ": " + e.getMessage(), "22008", e);
            }
        }
        for (Map.Entry<Class<?>, Mapping> known : TABLE.entrySet()) {
            if (known.getKey().isInstance(value)) {
                return known.getValue().store.of(value);
            }
        }
        throw SqlExceptions.of(
                Condition.DATATYPE,
                "cannot bind a value of the type " + value.getClass().getTypeName()
                        + ", because the driver could not read it back; convert it to a string, a number or a byte array");
    }

    /**
     * Converts a value to the SQL type that the application names, if the two would compare differently. A column's
     * affinity does the other conversions.
     *
     * @param type a constant of {@link Types}
     */
    static Object cast(Object value, int type, DateForm dates) throws SQLException {
        if (type == Types.DECIMAL || type == Types.NUMERIC) {
            return value instanceof String ? Numbers.decimal(value) : value;
        }
        if (value instanceof BigDecimal) {
            return type == Types.VARCHAR || type == Types.CHAR ? value.toString() : value;
        }
        if (!(dates instanceof UtcDates)) {
            return value; // sqlite-jdbc's forms ignore the type
        }
        if (value instanceof Date date && (type == Types.DATE || type == Types.TIME)) {
            return type == Types.DATE ? new java.sql.Date(date.getTime()) : new Time(date.getTime());
        }
        if (value instanceof LocalDateTime local && (type == Types.DATE || type == Types.TIME)) {
            return type == Types.DATE ? local.toLocalDate() : local.toLocalTime();
        }
        return value instanceof LocalDate day && type == Types.TIMESTAMP ? day.atStartOfDay() : value;
    }

    /**
     * Converts a stored value to {@code type}. Returns null for SQL NULL.
     *
     * @param zone the zone of the {@code Calendar} that the application passed; null if it passed none
     */
    public static <T> @Nullable T read(@Nullable Object stored, Class<T> type, DateForm dates, @Nullable TimeZone zone)
            throws SQLException {
        Mapping mapping =
                type.isEnum() ? new Mapping(Object::toString, value -> constant(value, type)) : TABLE.get(type);
        Conversion<Object> read = mapping != null
                ? mapping.read
                : isDate(type)
                        ? value -> dates.read(value, type, zone)
                        : type == Object.class ? JavaTypes::object : null;
        if (read == null) {
            throw SqlExceptions.unsupported("conversion to " + type.getName() + " is not supported");
        }
        try {
            return stored == null ? null : type.cast(read.of(stored));
        } catch (DateTimeException | IllegalArgumentException e) {
            throw SqlExceptions.conversion(stored, type.getSimpleName(), ": " + e.getMessage());
        }
    }

    /**
     * Converts a stored value to the object that {@code getObject()} returns. An integer becomes an {@link Integer} if
     * it fits.
     */
    public static @Nullable Object object(@Nullable Object stored) {
        if (stored instanceof Long number && number.intValue() == number) {
            return number.intValue();
        }
        return stored instanceof byte[] bytes ? bytes.clone() : stored;
    }

    /** Returns whether a stored value is a number that a {@link BigDecimal} can hold. */
    public static boolean isFinite(@Nullable Object stored) {
        return stored instanceof Number number && Double.isFinite(number.doubleValue());
    }

    static Double real(double number) throws SQLException {
        if (Double.isNaN(number)) {
            throw SqlExceptions.of(
                    Condition.OUT_OF_RANGE, "cannot bind NaN, because SQLite would store NULL; use setNull() for NULL");
        }
        return number;
    }

    private static String text(Object stored) throws SQLException {
        return String.valueOf(Storage.toText(stored));
    }

    private static Object constant(Object stored, Class<?> type) throws SQLException {
        for (Object constant : type.getEnumConstants()) {
            if (constant.toString().equals(text(stored))) {
                return constant;
            }
        }
        throw new IllegalArgumentException("the enum has no such constant");
    }

    private static Character character(String text) {
        if (text.length() != 1) {
            throw new IllegalArgumentException("the text has " + text.length() + " characters");
        }
        return text.charAt(0);
    }

    private static URL url(String text) {
        try {
            return new URL(text);
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
