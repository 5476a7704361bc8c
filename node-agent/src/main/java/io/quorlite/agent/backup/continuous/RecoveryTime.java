package io.quorlite.agent.backup.continuous;

import io.quorlite.agent.config.DurationText;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats the times of a point-in-time restore. */
public final class RecoveryTime {
    private static final String OPTION = "--to-time";
    private static final Pattern ABSOLUTE = Pattern.compile(
            "(\\d{4}-\\d\\d-\\d\\d)(?:T|\\s+)(\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?)\\s*(Z|UTC|[+-]\\d\\d(?::?\\d\\d)?)?");
    private static final DateTimeFormatter SECONDS = formatter("uuuu-MM-dd HH:mm:ss 'UTC'");
    private static final DateTimeFormatter MILLIS = formatter("uuuu-MM-dd HH:mm:ss.SSS 'UTC'");

    private RecoveryTime() {}

    private static DateTimeFormatter formatter(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
    }

    /**
     * Parses a time in the past: a date and a time with an optional offset, or a negative duration such as {@code -10m}.
     *
     * @param zone the zone of a time without an offset
     * @throws AgentException if the text is malformed, ambiguous or in the future
     */
    public static Instant parse(String text, Instant now, ZoneId zone) {
        String stripped = text.strip();
        Instant time = stripped.startsWith("-") ? relative(stripped.substring(1), now) : absolute(stripped, zone);
        if (time.isAfter(now)) {
            throw invalid("'" + text + "' is " + format(time.toEpochMilli()) + ", which is in the future; it is now "
                    + SECONDS.format(now) + ". A time without an offset is in the zone " + zone);
        }
        return time;
    }

    private static Instant relative(String ago, Instant now) {
        if (ago.matches("[\\d.\\s]+")) {
            throw invalid("'-" + ago + "' needs a unit, as in -30s, -10m or -2h");
        }
        long millis = now.toEpochMilli() - DurationText.parse(OPTION, ago, "s").toMillis();
        if (millis < 0) {
            throw invalid("'-" + ago + "' is before 1970");
        }
        return Instant.ofEpochMilli(millis);
    }

    private static Instant absolute(String text, ZoneId zone) {
        Matcher parts = ABSOLUTE.matcher(text.toUpperCase(Locale.ROOT));
        try {
            if (parts.matches()) {
                LocalDateTime local = LocalDate.parse(parts.group(1)).atTime(LocalTime.parse(parts.group(2)));
                List<ZoneOffset> offsets = (parts.group(3) == null ? zone : ZoneId.of(parts.group(3)))
                        .getRules()
                        .getValidOffsets(local);
                if (offsets.size() != 1) {
                    throw invalid("'" + text + "' " + (offsets.isEmpty() ? "does not occur" : "occurs twice")
                            + " in the zone " + zone
                            + ", because the clocks changed. Add an offset, such as +01:00 or UTC");
                }
                return local.toInstant(offsets.get(0));
            }
        } catch (DateTimeException e) {
            throw invalid("'" + text + "' is not a valid time");
        }
        throw invalid("expected a time such as \"2027-01-05 14:31\", \"2027-01-05 14:31:20 UTC\" or -10m, not '" + text
                + "'");
    }

    private static AgentException invalid(String problem) {
        return new AgentException(ExitCode.USAGE, OPTION + ": " + problem);
    }

    /** Formats a time in UTC, in a form that {@link #parse} turns into the same time. */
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
