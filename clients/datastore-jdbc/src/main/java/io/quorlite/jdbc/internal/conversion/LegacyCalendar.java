package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.internal.value.DateTimes;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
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
        return LocalDateTime.from(DateTimes.fields(Timestamp.from(instant), calendar.getTimeZone()));
    }

    Instant instant(LocalDateTime fields) {
        return DateTimes.timestamp(fields, calendar).toInstant();
    }
}
