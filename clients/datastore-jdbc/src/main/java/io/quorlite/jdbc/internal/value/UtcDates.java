package io.quorlite.jdbc.internal.value;

import io.quorlite.common.internal.Step;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.Objects;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * The default form of dates: text that sorts, and that compares with the results of SQLite's date functions. An instant
 * is stored in UTC, and a local value as written. Equal values have equal text.
 */
public final class UtcDates implements DateForm {
    public static final UtcDates FORM = new UtcDates();

    private static final int YEAR_MAX = 9999;

    /** A parameter in this form, which the database accepts only if it has recorded the form. */
    public record Parameter(String text) {}

    private UtcDates() {}

    /**
     * Returns the text of a {@code java.time} value or a {@link java.util.Date}.
     *
     * @throws DateTimeException if its year is not between 0 and 9999
     */
    public static String format(Object date) {
        return format(date, null);
    }

    @Override
    public Parameter toParameter(Object date, @Nullable TimeZone zone) {
        return new Parameter(format(date, zone));
    }

    private static String format(Object date, @Nullable TimeZone zone) {
        if (date instanceof java.sql.Date || date instanceof Time) {
            return format(DateTimes.fields((Date) date, orDefault(zone)));
        }
        if (date instanceof Date moment) {
            return zone == null ? format(moment.toInstant()) : inZone(moment.toInstant(), zone);
        }
        if (date instanceof LocalDate day) {
            if (day.getYear() < 0 || day.getYear() > YEAR_MAX) {
                throw new DateTimeException("only the years 0 to " + YEAR_MAX + " sort as text");
            }
            return day.toString();
        }
        if (date instanceof LocalTime time) { // toString() writes 3, 6 or 9 fractional digits, but omits zero seconds
            return time.getSecond() == 0 && time.getNano() == 0 ? time + ":00" : time.toString();
        }
        if (date instanceof LocalDateTime local) {
            return format(local.toLocalDate()) + " " + format(local.toLocalTime());
        }
        if (date instanceof OffsetTime time) {
            return format(time.withOffsetSameInstant(ZoneOffset.UTC).toLocalTime());
        }
        return format(LocalDateTime.ofInstant(Instant.from((TemporalAccessor) date), ZoneOffset.UTC));
    }

    /** Returns an instant's local time. If the clock shows that time twice, the first occurrence gets its offset. */
    private static String inZone(Instant moment, TimeZone zone) {
        ZoneOffset offset = ZoneOffset.ofTotalSeconds(zone.getOffset(moment.toEpochMilli()) / 1000);
        LocalDateTime local = LocalDateTime.ofInstant(moment, offset);
        return instant(local, zone).equals(moment) ? format(local) : format(local) + offset.getId();
    }

    /**
     * Uses the offsets of {@link TimeZone}, as {@code Timestamp.valueOf} does. They differ from java.time's before
     * 1900.
     */
    private static Instant instant(LocalDateTime local, TimeZone zone) {
        GregorianCalendar calendar = new GregorianCalendar(zone);
        calendar.setGregorianChange(new Date(Long.MIN_VALUE));
        return DateTimes.timestamp(local, calendar).toInstant();
    }

    @Override
    public @Nullable Object read(Object stored, Class<?> type, @Nullable TimeZone zone) {
        if (!(stored instanceof String text)) {
            throw new DateTimeException("this database stores dates as text. To convert a column of numbers, run" + " '"
                    + Step.of("sql convert-dates") + "'");
        }
        if (text.isEmpty()) {
            return null;
        }
        TemporalAccessor parsed = DateTimes.parse(text);
        LocalDate day = parsed.query(TemporalQueries.localDate());
        LocalTime time = parsed.query(TemporalQueries.localTime());
        LocalDateTime local = LocalDateTime.of(
                Objects.requireNonNullElse(day, LocalDate.EPOCH), Objects.requireNonNullElse(time, LocalTime.MIDNIGHT));
        if (type == LocalDateTime.class || type == LocalDate.class || type == LocalTime.class) {
            return type == LocalDate.class
                    ? local.toLocalDate()
                    : type == LocalTime.class ? local.toLocalTime() : local;
        }
        boolean hasOffset = parsed.isSupported(ChronoField.OFFSET_SECONDS);
        OffsetDateTime moment = local.atOffset(hasOffset ? ZoneOffset.from(parsed) : ZoneOffset.UTC);
        if (Date.class.isAssignableFrom(type) || type == Calendar.class) {
            if (!hasOffset && (day == null || time == null)) { // a date or a time alone is a local value
                return asDate(DateTimes.timestamp(local, new GregorianCalendar(orDefault(zone))), type);
            }
            Timestamp exact = Timestamp.from(hasOffset || zone == null ? moment.toInstant() : instant(local, zone));
            return type == java.sql.Date.class || type == Time.class ? part(exact, type, zone) : asDate(exact, type);
        }
        if (type == Instant.class) {
            return moment.toInstant();
        }
        return type == OffsetTime.class
                ? moment.toOffsetTime()
                : type == ZonedDateTime.class ? moment.toZonedDateTime() : moment;
    }

    /** Returns the day or the time of day that an instant has in the application's zone. */
    private @Nullable Object part(Timestamp moment, Class<?> type, @Nullable TimeZone zone) {
        Date part = type == Time.class ? new Time(moment.getTime()) : new java.sql.Date(moment.getTime());
        return read(format(part, zone), type, zone);
    }

    /** Converts a timestamp to another of the types that wrap milliseconds since 1970. */
    static Object asDate(Timestamp moment, Class<?> type) {
        if (type == Calendar.class) {
            Calendar calendar = new GregorianCalendar();
            calendar.setTimeInMillis(moment.getTime());
            return calendar;
        }
        if (type == java.sql.Date.class) {
            return new java.sql.Date(moment.getTime());
        }
        return type == Time.class ? new Time(moment.getTime()) : moment;
    }

    static TimeZone orDefault(@Nullable TimeZone zone) {
        return zone == null ? TimeZone.getDefault() : zone;
    }
}
