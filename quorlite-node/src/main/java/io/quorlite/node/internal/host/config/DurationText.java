package io.quorlite.node.internal.host.config;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats durations such as {@code 500ms}, {@code 30s}, {@code 5 min}, {@code 1h30m} and {@code 365 days}.
 */
public final class DurationText {
    private static final String UNIT =
            "ms|msecs?|millis|milliseconds?|s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?" + "|d|days?|w|weeks?";
    private static final Pattern PART = Pattern.compile("(\\d{1,12}(?:\\.\\d{1,6})?)\\s*(" + UNIT + ")?(?![a-z])\\s*");

    private DurationText() {}

    /**
     * Parses a duration.
     *
     * @param option the option's name, for error messages
     * @param bareUnit the unit of a number that has none
     */
    public static Duration parse(String option, String text, String bareUnit) {
        // Reject a capital M, which could mean months. Other units are case-insensitive.
        String bare = text.strip().replaceAll("(?<![A-Za-z])M(?![A-Za-z])", "?").toLowerCase(Locale.ROOT);
        Matcher part = PART.matcher(bare);
        BigDecimal millis = BigDecimal.ZERO;
        long lastUnit = Long.MAX_VALUE;
        int at = 0;
        while (at < bare.length() && part.find(at) && part.start() == at) {
            boolean whole = at == 0 && part.end() == bare.length();
            if (part.group(2) == null && !whole) {
                break;
            }
            long unit = unitMillis(part.group(2) == null ? bareUnit : part.group(2));
            if (unit >= lastUnit) {
                break; // units must be in descending order, each at most once
            }
            millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            lastUnit = unit;
            at = part.end();
        }
        if (at == 0 || at < bare.length() || millis.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    option + ": '" + text + "' is not a duration such as 500ms, 30s, 5m, 1h30m or 365d");
        }
        return Duration.ofMillis(millis.longValue());
    }

    private static long unitMillis(String unit) {
        return switch (unit.startsWith("ms") || unit.startsWith("milli") ? 'u' : unit.charAt(0)) {
            case 'u' -> 1;
            case 's' -> 1_000;
            case 'm' -> 60_000;
            case 'h' -> 3_600_000;
            case 'd' -> 86_400_000;
            default -> 7 * 86_400_000;
        };
    }

    /** Formats a duration in one suitable unit, such as {@code 4 s}, {@code 14 min}, {@code 2 h} or {@code 364 d}. */
    public static String format(Duration duration) {
        long seconds = duration.toSeconds();
        if (seconds < 1) {
            return duration.toMillis() + " ms";
        }
        if (seconds < 120 && seconds % 60 != 0) {
            return seconds + " s";
        }
        if (seconds < 2 * 3600 && seconds % 3600 != 0) {
            return seconds / 60 + " min";
        }
        return seconds < 2 * 86_400 && seconds % 86_400 != 0 ? seconds / 3600 + " h" : seconds / 86_400 + " d";
    }
}
