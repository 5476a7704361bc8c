package io.quorlite.jdbc.internal.value;

import java.sql.Time;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAccessor;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * Conversions of SQLite values to dates and times. SQLite has no date type: an integer is read as milliseconds since
 * 1970, a real as a Julian day number, and text as a date, a time or both. A real, or text without an offset, is
 * interpreted in the caller's time zone.
 */
public final class DateTimes {
    static final TimeZone UTC = TimeZone.getTimeZone("UTC");
    private static final int[] FIELDS = {
        Calendar.ERA,
        Calendar.YEAR,
        Calendar.MONTH,
        Calendar.DAY_OF_MONTH,
        Calendar.HOUR_OF_DAY,
        Calendar.MINUTE,
        Calendar.SECOND,
        Calendar.MILLISECOND
    };
    static final double JULIAN_DAY_OF_1970 = 2440587.5;
    static final double MILLIS_OF_A_DAY = 86_400_000;
    private static final DateTimeFormatter TEXT = new DateTimeFormatterBuilder()
            .optionalStart()
            .append(DateTimeFormatter.ISO_LOCAL_DATE)
            .optionalEnd()
            .optionalStart()
            .appendLiteral('T')
            .optionalEnd()
            .optionalStart()
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .optionalEnd()
            .optionalStart()
            .appendOffsetId()
            .optionalEnd()
            .toFormatter();

    private DateTimes() {}

    /**
     * Converts an SQLite value to a timestamp. Returns null for null or an empty string.
     *
     * @throws DateTimeException if a string is neither a date nor a time
     */
    public static @Nullable Timestamp timestamp(@Nullable Object value, TimeZone zone) {
        if (value == null || value.equals("")) {
            return null;
        }
        if (value instanceof Double day) {
            GregorianCalendar utc = new GregorianCalendar(UTC);
            utc.setTimeInMillis(Math.round(millisOfJulianDay(day)));
            GregorianCalendar inZone = new GregorianCalendar(zone);
            inZone.clear();
            for (int field : FIELDS) {
                inZone.set(field, utc.get(field));
            }
            return new Timestamp(inZone.getTimeInMillis());
        }
        if (!(value instanceof String text)) {
            if (value instanceof Long millis) {
                return new Timestamp(millis);
            }
            throw new DateTimeException("a blob is not a date");
        }
        TemporalAccessor parsed = parse(text);
        if (parsed instanceof OffsetDateTime moment) {
            return Timestamp.from(moment.toInstant());
        }
        return timestamp(local(parsed), new GregorianCalendar(zone));
    }

    /** Converts a Julian day number to milliseconds since 1970. */
    public static double millisOfJulianDay(double day) {
        return (day - JULIAN_DAY_OF_1970) * MILLIS_OF_A_DAY;
    }

    /** Returns the moment at which a calendar shows the given fields. Changes the calendar. */
    public static Timestamp timestamp(LocalDateTime local, GregorianCalendar inZone) {
        inZone.clear();
        inZone.set(Calendar.ERA, local.getYear() > 0 ? GregorianCalendar.AD : GregorianCalendar.BC);
        inZone.set(local.get(ChronoField.YEAR_OF_ERA), local.getMonthValue() - 1, local.getDayOfMonth());
        inZone.set(Calendar.HOUR_OF_DAY, local.getHour());
        inZone.set(Calendar.MINUTE, local.getMinute());
        inZone.set(Calendar.SECOND, local.getSecond());
        Timestamp moment = new Timestamp(inZone.getTimeInMillis());
        moment.setNanos(local.getNano());
        return moment;
    }

    /**
     * Converts an SQLite value to a local date and time in the default time zone. Text without a UTC offset is parsed
     * without any time zone conversion.
     */
    public static @Nullable LocalDateTime local(@Nullable Object value) {
        if (value instanceof String text && !text.isEmpty()) {
            TemporalAccessor parsed = parse(text);
            if (!(parsed instanceof OffsetDateTime)) {
                return local(parsed);
            }
        }
        Timestamp moment = timestamp(value, TimeZone.getDefault());
        return moment == null ? null : moment.toLocalDateTime();
    }

    /** Returns a date's fields as {@code java.sql} computes them, which differs from {@code java.time} before 1900. */
    public static Temporal fields(Date date, TimeZone zone) {
        Calendar calendar = new GregorianCalendar(zone);
        calendar.setTime(date);
        int year = calendar.get(Calendar.YEAR);
        LocalDate day = LocalDate.of(
                        calendar.get(Calendar.ERA) == GregorianCalendar.AD ? year : 1 - year,
                        calendar.get(Calendar.MONTH) + 1,
                        1)
                .plusDays(calendar.get(Calendar.DAY_OF_MONTH) - 1L);
        LocalTime time = LocalTime.of(
                calendar.get(Calendar.HOUR_OF_DAY),
                calendar.get(Calendar.MINUTE),
                calendar.get(Calendar.SECOND),
                date instanceof Timestamp precise
                        ? precise.getNanos()
                        : calendar.get(Calendar.MILLISECOND) * 1_000_000);
        return date instanceof java.sql.Date ? day : date instanceof Time ? time : day.atTime(time);
    }

    static TemporalAccessor parse(String text) {
        // SQLite separates date and time with a space, and ISO 8601 with a T.
        boolean blank = text.length() > 10 && text.charAt(10) == ' ';
        return TEXT.parseBest(
                blank ? text.substring(0, 10) + 'T' + text.substring(11) : text,
                OffsetDateTime::from,
                LocalDateTime::from,
                LocalDate::from,
                OffsetTime::from,
                LocalTime::from);
    }

    private static LocalDateTime local(TemporalAccessor parsed) {
        if (parsed instanceof LocalDate date) {
            return date.atStartOfDay();
        }
        return parsed instanceof LocalTime time ? time.atDate(LocalDate.EPOCH) : LocalDateTime.from(parsed);
    }
}
