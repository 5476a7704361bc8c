package io.quorlite.jdbc.internal.conversion;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.TimeZone;

/**
 * The calendar of {@code java.sql}'s date types in one zone. It differs from {@code java.time}: it is Julian before
 * October 1582, and has no local mean time before 1900. Not thread-safe.
 */
final class LegacyCalendar {
    private final GregorianCalendar calendar;

    LegacyCalendar(ZoneId zone) {
        calendar = new GregorianCalendar(TimeZone.getTimeZone(zone.normalized()));
    }

    LocalDateTime fields(Instant instant) {
        calendar.setTimeInMillis(instant.toEpochMilli());
        int year = calendar.get(Calendar.YEAR);
        return LocalDate.of(
                        calendar.get(Calendar.ERA) == GregorianCalendar.AD ? year : 1 - year,
                        calendar.get(Calendar.MONTH) + 1,
                        1)
                .plusDays(calendar.get(Calendar.DAY_OF_MONTH) - 1L) // the Julian calendar has more leap days
                .atTime(
                        calendar.get(Calendar.HOUR_OF_DAY),
                        calendar.get(Calendar.MINUTE),
                        calendar.get(Calendar.SECOND),
                        instant.getNano());
    }

    Instant instant(LocalDateTime fields) {
        calendar.clear();
        calendar.set(Calendar.ERA, fields.getYear() > 0 ? GregorianCalendar.AD : GregorianCalendar.BC);
        calendar.set(
                fields.get(ChronoField.YEAR_OF_ERA),
                fields.getMonthValue() - 1,
                fields.getDayOfMonth(),
                fields.getHour(),
                fields.getMinute(),
                fields.getSecond());
        return calendar.toInstant().plusNanos(fields.getNano());
    }
}
