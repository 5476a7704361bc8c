package io.quorlite.jdbc.internal.value;

import java.time.DateTimeException;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/** A way to store dates and times as SQLite values. Implementations are immutable. */
public sealed interface DateForm permits UtcDates, DateStorage {
    /**
     * Converts a {@code java.time} value or a {@link java.util.Date} to a parameter value.
     *
     * @param zone the zone of the {@code Calendar} that the application passed; null if it passed none
     * @throws DateTimeException if this form cannot represent the value
     */
    Object toParameter(Object date, @Nullable TimeZone zone);

    /**
     * Converts a stored value to one of the date types of {@link JavaTypes}. Returns null for an empty string.
     *
     * @param zone the zone of the {@code Calendar} that the application passed; null if it passed none
     * @throws DateTimeException if the value is not a date in this form
     */
    @Nullable Object read(Object stored, Class<?> type, @Nullable TimeZone zone);
}
