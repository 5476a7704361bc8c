package io.quorlite.jdbc.internal.orm;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Map;
import java.util.TimeZone;
import java.util.regex.Pattern;

/**
 * SQL fragments that compute with dates. An argument named {@code millis} is SQL for the milliseconds from 1970-01-01
 * 00:00 to a local time. Stateless.
 */
final class DateSql {
    static final long DAY_MILLIS = 86_400_000;

    /** The milliseconds from the year 0 to 1970. Adding them makes SQLite's integer division round down. */
    private static final long SINCE_YEAR_0 = 719_528 * DAY_MILLIS;

    /** The range in which time zones apply their rules. Before it, {@code java.sql} uses the standard offset. */
    private static final Instant FIRST = Instant.parse("1900-01-01T00:00:00Z");

    private static final Instant LAST = Instant.parse("2100-01-01T00:00:00Z");

    /** The time for which Hibernate may reuse a translated query. */
    private static final Duration QUERY_LIFETIME = Duration.ofDays(3653);

    private static final Map<String, Integer> MONTHS = Map.of("YEAR", 12, "QUARTER", 3, "MONTH", 1);
    private static final Map<String, String> FIELDS = Map.of(
            "YEAR",
            "%Y",
            "MONTH",
            "%m",
            "WEEK",
            "%V",
            "DAY",
            "%d",
            "DAY_OF_MONTH",
            "%d",
            "DAY_OF_YEAR",
            "%j",
            "HOUR",
            "%H",
            "MINUTE",
            "%M",
            "EPOCH",
            "%s");
    private static final Map<String, String> LETTERS = Map.of(
            "yyyy", "%Y", "MM", "%m", "dd", "%d", "HH", "%H", "mm", "%M", "ss", "%S", "ss.SSS", "%f", "'T'", "T");
    private static final Pattern PATTERN_PART = Pattern.compile("ss\\.S+|'T'|([A-Za-z'%])\\1*");

    private DateSql() {}

    static String now(ZoneId zone) {
        Instant now = Instant.now();
        return offset(parse("'now'"), zone, true, now.minus(Duration.ofDays(1)), now.plus(QUERY_LIFETIME));
    }

    static String parse(String text) {
        return round("unixepoch(" + text + ",'subsec')*1000");
    }

    static String round(String number) {
        return "cast(round(" + number + ") as integer)";
    }

    /** Formats a time with a Java pattern. */
    static String format(String millis, String pattern) {
        return strftime(
                PATTERN_PART.matcher(pattern).replaceAll(part -> lookUp(LETTERS, part.group(), "the date pattern")),
                millis);
    }

    private static String strftime(String format, String millis) {
        return "strftime('" + format + "'," + millis + "/1000.0,'unixepoch')";
    }

    private static String lookUp(Map<String, String> known, String key, String what) {
        String value = known.get(key);
        if (value == null) {
            throw new IllegalArgumentException(
                    "Quorlite does not support " + what + " " + key + " in a query; compute the value in Java");
        }
        return value;
    }

    /**
     * Converts a local time to another zone. The SQL lists the zones' transitions, because SQLite knows only the
     * server's zone.
     */
    static String shift(String millis, ZoneId from, ZoneId to) {
        return from.equals(to) ? millis : offset(offset(millis, from, false, FIRST, LAST), to, true, FIRST, LAST);
    }

    private static String offset(String millis, ZoneId zone, boolean fromUtc, Instant first, Instant last) {
        TimeZone offsets = TimeZone.getTimeZone(zone);
        String sign = fromUtc ? " + " : " - ";
        int offset = offsets.getOffset(first.toEpochMilli() - 1);
        StringBuilder cases = new StringBuilder();
        for (Instant at = first; at.isBefore(last); ) {
            int next = offsets.getOffset(at.toEpochMilli());
            if (next != offset) {
                cases.append(" when ms<")
                        .append(at.toEpochMilli() + (fromUtc ? 0 : next))
                        .append(" then ")
                        .append(offset);
                offset = next;
            }
            ZoneOffsetTransition transition = zone.getRules().nextTransition(at);
            at = transition == null ? last : transition.getInstant();
        }
        if (cases.isEmpty()) {
            return offset == 0 ? millis : "(" + millis + sign + offset + ")";
        }
        return "(select ms" + sign + "case" + cases + " else " + offset + " end from (select " + millis + " ms))";
    }

    static String startOfDay(String millis) {
        return "(" + count("DAY", millis) + "*" + DAY_MILLIS + "-" + SINCE_YEAR_0 + ")";
    }

    static String timeOfDay(String millis) {
        return "((" + millis + "+" + SINCE_YEAR_0 + ")%" + DAY_MILLIS + ")";
    }

    static String extract(String field, String millis) {
        return switch (field) {
            case "SECOND" -> "(" + timeOfDay(millis) + "%60000/1000.0)";
            case "QUARTER" -> "((" + strftime("%m", millis) + "+2)/3)";
            case "DAY_OF_WEEK" -> "(" + strftime("%w", millis) + "+1)";
            default -> "(" + strftime(lookUp(FIELDS, field, "the date field"), millis) + "+0)";
        };
    }

    static String add(String unit, String amount, String millis) {
        return MONTHS.containsKey(unit)
                ? parse(millis + "/1000.0,'unixepoch',(" + amount + "*" + MONTHS.get(unit) + ")||' months','floor'")
                : "(" + millis + "+" + round(amount + "*" + length(unit).toNanos() / 1e6) + ")";
    }

    /** Counts the boundaries of a unit between two times, or the whole weeks. */
    static String between(String unit, String from, String to) {
        return switch (unit) {
            case "NATIVE", "NANOSECOND" -> "((" + to + "-" + from + ")*1000000)";
            case "WEEK" -> "(" + between("DAY", from, to) + "/7)";
            default -> "(" + count(unit, to) + "-" + count(unit, from) + ")";
        };
    }

    private static String count(String unit, String millis) {
        return MONTHS.containsKey(unit)
                ? "((" + strftime("%Y", millis) + "*12+" + strftime("%m", millis) + "-1)/" + MONTHS.get(unit) + ")"
                : "((" + millis + "+" + SINCE_YEAR_0 + ")/" + length(unit).toMillis() + ")";
    }

    private static Duration length(String unit) {
        return ChronoUnit.valueOf(unit.equals("NATIVE") || unit.equals("NANOSECOND") ? "NANOS" : unit + "S")
                .getDuration();
    }
}
