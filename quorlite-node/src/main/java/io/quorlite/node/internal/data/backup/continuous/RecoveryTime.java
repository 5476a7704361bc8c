package io.quorlite.node.internal.data.backup.continuous;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats the times of a point-in-time restore. */
public final class RecoveryTime {
    private static final DateTimeFormatter SECONDS = formatter("uuuu-MM-dd HH:mm:ss 'UTC'");
    private static final DateTimeFormatter MILLIS = formatter("uuuu-MM-dd HH:mm:ss.SSS 'UTC'");

    private RecoveryTime() {}

    private static DateTimeFormatter formatter(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
    }

    /** Formats a time in UTC, in a form that {@code --to-time} turns into the same time. */
    public static String format(long millis) {
        return (millis % 1_000 == 0 ? SECONDS : MILLIS).format(Instant.ofEpochMilli(millis));
    }

    /** Formats the start of a range in UTC, rounded up to a whole second so that the result is inside the range. */
    public static String formatStart(Instant time) {
        return SECONDS.format(time.plusMillis(999));
    }

    /** Formats a time in UTC, in whole seconds. */
    public static String formatSeconds(Instant time) {
        return SECONDS.format(time);
    }
}
