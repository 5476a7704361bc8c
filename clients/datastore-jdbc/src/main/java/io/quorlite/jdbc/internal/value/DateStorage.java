package io.quorlite.jdbc.internal.value;

import java.sql.Timestamp;
import java.text.ParsePosition;
import java.text.SimpleDateFormat;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Date;
import java.util.Locale;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * A form of dates that a connection names with sqlite-jdbc's options {@code date_class}, {@code date_precision} and
 * {@code date_string_format}.
 *
 * @param seconds whether an integer counts seconds since 1970 instead of milliseconds
 * @param pattern the {@link SimpleDateFormat} pattern of a date that is stored as text
 */
public record DateStorage(DateClass dateClass, boolean seconds, String pattern) implements DateForm {
    public static final DateStorage DEFAULT = new DateStorage(DateClass.INTEGER, false, "yyyy-MM-dd HH:mm:ss.SSS");

    /** The storage class in which dates are written. A real is a Julian day number in UTC. */
    public enum DateClass {
        INTEGER,
        REAL,
        TEXT,
        /**
         * Text as SQLite's date functions write it, with all digits of the second. Equal values have equal text, which
         * sorts by time.
         */
        ISO
    }

    /** Returns whether dates are stored as points in time, whose calendar fields depend on the reader's time zone. */
    public boolean isNumeric() {
        return dateClass == DateClass.INTEGER || dateClass == DateClass.REAL;
    }

    /** Converts a {@code java.time} value to the text to store. */
    public String store(Temporal value) {
        if (dateClass != DateClass.ISO) {
            return value.toString();
        }
        if (value.isSupported(ChronoField.INSTANT_SECONDS)) {
            return store(LocalDateTime.ofInstant(Instant.from(value), ZoneOffset.UTC));
        }
        if (value instanceof LocalDateTime local) {
            return local.toLocalDate() + " " + store(local.toLocalTime());
        }
        return value instanceof LocalTime time ? DateTimeFormatter.ISO_LOCAL_TIME.format(time) : value.toString();
    }

    @Override
    public Object toParameter(Object date, @Nullable TimeZone zone) {
        return date instanceof Temporal temporal ? store(temporal) : store((Date) date, UtcDates.orDefault(zone));
    }

    @Override
    public @Nullable Object read(Object stored, Class<?> type, @Nullable TimeZone zone) {
        if (type == OffsetTime.class) {
            return OffsetTime.parse(stored.toString());
        }
        TimeZone inZone = UtcDates.orDefault(zone);
        if (type == LocalDateTime.class || type == LocalDate.class || type == LocalTime.class) {
            LocalDateTime local = DateTimes.local(load(stored, inZone));
            return local == null || type == LocalDateTime.class
                    ? local
                    : type == LocalDate.class ? local.toLocalDate() : local.toLocalTime();
        }
        boolean isTemporal = Temporal.class.isAssignableFrom(type);
        Timestamp moment = isTemporal && dateClass == DateClass.ISO && stored instanceof String
                ? DateTimes.timestamp(stored, DateTimes.UTC)
                : DateTimes.timestamp(load(stored, inZone), inZone);
        if (moment == null || !isTemporal) {
            return moment == null ? null : UtcDates.asDate(moment, type);
        }
        ZonedDateTime zoned = moment.toInstant().atZone(ZoneId.systemDefault());
        return type == Instant.class
                ? zoned.toInstant()
                : type == ZonedDateTime.class ? zoned : zoned.toOffsetDateTime();
    }

    /** Converts a date to the value to store. The time zone {@code zone} matters only if dates are stored as text. */
    Object store(Date date, TimeZone zone) {
        return switch (dateClass) {
            case INTEGER -> Long.valueOf(seconds ? date.getTime() / 1000 : date.getTime());
            case REAL -> Double.valueOf(date.getTime() / DateTimes.MILLIS_OF_A_DAY + DateTimes.JULIAN_DAY_OF_1970);
            case TEXT -> format(zone).format(date);
            case ISO -> store(DateTimes.fields(date, zone));
        };
    }

    /**
     * Converts a stored date to milliseconds since 1970 if these options define its meaning. Returns any other value
     * unchanged, for {@link DateTimes} to interpret.
     *
     * @throws DateTimeException if the date is out of range
     */
    @Nullable Object load(@Nullable Object value, TimeZone zone) {
        if (value instanceof Long number && seconds) {
            if (number > Long.MAX_VALUE / 1000 || number < Long.MIN_VALUE / 1000) {
                throw new DateTimeException(number + " seconds are out of range");
            }
            return number * 1000;
        }
        if (value instanceof Number day && dateClass == DateClass.REAL && isJulianDay(day)) {
            return Math.round(DateTimes.millisOfJulianDay(day.doubleValue()));
        }
        if (value instanceof String text && !pattern.equals(DEFAULT.pattern)) {
            ParsePosition position = new ParsePosition(0);
            Date date = format(zone).parse(text, position);
            if (date != null && position.getIndex() == text.length()) {
                return date.getTime();
            }
        }
        return value;
    }

    /**
     * Returns whether a stored number is a Julian day number. Small integers count too, because a column with numeric
     * affinity, such as {@code DATETIME}, stores the Julian day number of noon as an integer.
     */
    private static boolean isJulianDay(Number number) {
        long lastDayOf9999 = 5_373_484;
        return number instanceof Double || number.longValue() > 0 && number.longValue() <= lastDayOf9999;
    }

    private SimpleDateFormat format(TimeZone zone) {
        SimpleDateFormat format = new SimpleDateFormat(pattern, Locale.US);
        format.setTimeZone(zone);
        format.setLenient(false);
        return format;
    }
}
