package io.quorlite.agent.data.restore;

import io.quorlite.node.internal.data.backup.continuous.RecoveryTime;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the time of a point-in-time restore, the value of {@code --to-time}. Does no I/O. */
public final class RecoveryTimeParser {
    private static final String OPTION = "--to-time";

    private static final String DAY = "(?<day>\\d\\d?)";
    private static final String MONTH = "(?<month>[a-z]{3,9})";
    private static final String YEAR = "(?<year>\\d{4})";
    private static final String WEEKDAY = "(?:(?<weekday>(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*),? )?";
    private static final String TIME =
            "(?<clock>(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?"
                    + "(?: ?(?<half>[ap])m\\b)?)(?: ?(?<zone>[+-]\\d\\d(?::?\\d\\d)?|[a-z][\\w/+:-]*))?";

    private static final List<Pattern> WITH_DATE = List.of(
            // ISO 8601, RFC 3339 and systemd
            pattern(WEEKDAY + YEAR + "-(?<month>\\d\\d)-" + DAY + "[t ]" + TIME),
            // output of the date command in the locales C and en_US
            pattern(WEEKDAY + MONTH + " " + DAY + " " + TIME + " " + YEAR),
            // output of the date command in the locale en_GB
            pattern(WEEKDAY + DAY + " " + MONTH + " " + TIME + " " + YEAR),
            // output of date -R, and of date in the locale en_US with an older glibc
            pattern(WEEKDAY + DAY + " " + MONTH + " " + YEAR + " " + TIME));

    private static final Pattern WITHOUT_DATE = pattern("(?:(?:today|(?<yesterday>yesterday)) )?(?<time>" + TIME + ")");
    private static final Pattern AGO = pattern("-(.*)|(.+) ago");
    private static final Pattern EPOCH = pattern("@(\\d{1,15})(?:[.,](\\d{1,9}))?");

    private final String text;
    private final Instant now;
    private final ZoneId hostZone;

    private RecoveryTimeParser(String text, Instant now, ZoneId hostZone) {
        this.text = text;
        this.now = now;
        this.hostZone = hostZone;
    }

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }

    /**
     * Parses a time in the past: a date and a time, a time of today or yesterday, the output of {@code date}, seconds
     * since the epoch after {@code @}, or a duration as in {@code -10m} and {@code 10 minutes ago}.
     *
     * @param hostZone the zone of this host. A time must name its zone, unless this zone equals UTC at that time
     * @throws AgentException if the text is malformed, ambiguous or in the future
     */
    public static Instant parse(String text, Instant now, ZoneId hostZone) {
        return new RecoveryTimeParser(text.replaceAll("[\\h\\v]+", " ").strip(), now, hostZone).parse();
    }

    private Instant parse() {
        Matcher ago = AGO.matcher(text);
        if (ago.matches()) {
            return relative(ago.group(1) != null ? ago.group(1) : ago.group(2));
        }
        Matcher epoch = EPOCH.matcher(text);
        if (epoch.matches()) {
            return requirePast(
                    Instant.ofEpochSecond(Long.parseLong(epoch.group(1)), nanos(epoch.group(2))),
                    "The number after @ is in seconds since 1970");
        }
        try {
            Matcher time = WITHOUT_DATE.matcher(text);
            if (time.matches()) {
                return withoutDate(time);
            }
            for (Pattern form : WITH_DATE) {
                Matcher parts = form.matcher(text);
                if (parts.matches()) {
                    return requirePast(at(date(parts), parts), "Check the date and the zone");
                }
            }
        } catch (DateTimeException e) {
            throw invalid("'" + text + "' is not a valid time");
        } catch (IllegalArgumentException e) {
            throw invalid("'" + text + "': " + e.getMessage());
        }
        throw invalid(
                "expected a time such as \"2027-01-05 14:31 CET\", \"14:31:20 UTC\", \"10 minutes ago\" or the output"
                        + " of 'LC_ALL=C date', not '" + text + "'");
    }

    private Instant relative(String duration) {
        if (duration.matches("[\\d. ]+")) {
            throw invalid("'" + text + "' needs a unit, as in -30s, -2h or \"10 minutes ago\"");
        }
        String numeric = duration.replaceAll("(?i)\\b(an?|one) ", "1 ").replaceAll("(?i),? and |, ", " ");
        long millis =
                now.toEpochMilli() - DurationText.parse(OPTION, numeric, "s").toMillis();
        if (millis < 0) {
            throw invalid("'" + text + "' is before 1970");
        }
        return Instant.ofEpochMilli(millis);
    }

    private Instant withoutDate(Matcher parts) {
        LocalDate today = LocalDate.ofInstant(now, ZoneNames.zone(parts.group("zone"), now, hostZone));
        if (parts.group("zone") == null && !today.equals(LocalDate.ofInstant(now, ZoneOffset.UTC))) {
            throw missingZone(parts);
        }
        return requirePast(
                at(parts.group("yesterday") == null ? today : today.minusDays(1), parts),
                "For the day before, use \"yesterday " + parts.group("time") + "\"");
    }

    private static LocalDate date(Matcher parts) {
        String month = parts.group("month");
        LocalDate date = LocalDate.of(
                number(parts, "year"),
                month.matches("\\d+") ? Month.of(number(parts, "month")) : named(Month.values(), month, "month"),
                number(parts, "day"));
        String weekday = parts.group("weekday");
        if (weekday != null && named(DayOfWeek.values(), weekday, "weekday") != date.getDayOfWeek()) {
            throw new IllegalArgumentException(
                    date + " is a " + date.getDayOfWeek().getDisplayName(TextStyle.FULL, Locale.US)
                            + ". Correct the date or the weekday");
        }
        return date;
    }

    private static <T extends Enum<T>> T named(T[] values, String start, String kind) {
        return Stream.of(values)
                .filter(value -> value.name().startsWith(start.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(start + " is not the English name of a " + kind));
    }

    private Instant at(LocalDate date, Matcher parts) {
        int hour = number(parts, "hour");
        String half = parts.group("half");
        if (half != null) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
        }
        LocalDateTime local =
                date.atTime(hour, number(parts, "minute"), number(parts, "second"), nanos(parts.group("fraction")));
        String zone = parts.group("zone");
        if (zone == null && !hostZone.getRules().getValidOffsets(local).equals(List.of(ZoneOffset.UTC))) {
            throw missingZone(parts);
        }
        return local.toInstant(zone == null ? ZoneOffset.UTC : ZoneNames.offset(zone, local, hostZone));
    }

    /** Returns the error for a time that may come from Quorlite's output, which is in UTC, or from a local clock. */
    private AgentException missingZone(Matcher parts) {
        String before = text.substring(0, parts.end("clock"));
        String after = text.substring(parts.end("clock"));
        return invalid("'" + text + "' has no zone, and this host's local time differs from UTC. Write \"" + before
                + " UTC" + after + "\" or \"" + before + " " + hostZone + after + "\"");
    }

    private static int number(Matcher parts, String group) {
        return Integer.parseInt(Objects.requireNonNullElse(parts.group(group), "0"));
    }

    private static int nanos(@Nullable String fraction) {
        return fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
    }

    private Instant requirePast(Instant time, String advice) {
        if (time.isAfter(now)) {
            throw invalid("'" + text + "' is " + RecoveryTime.format(time.toEpochMilli())
                    + ", which is in the future; it is now " + RecoveryTime.format(now) + ". " + advice);
        }
        return time;
    }

    private static AgentException invalid(String problem) {
        return new AgentException(ErrorKind.USAGE, OPTION + ": " + problem);
    }
}
