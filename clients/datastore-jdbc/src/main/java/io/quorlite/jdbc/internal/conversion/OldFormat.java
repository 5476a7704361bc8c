package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.internal.value.DateStorage;
import java.text.SimpleDateFormat;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The driver options and the JVM zone with which an application wrote its dates.
 *
 * @param seconds whether an integer counts seconds instead of milliseconds
 * @param pattern the {@link SimpleDateFormat} pattern of the class {@code text}
 */
public record OldFormat(String dateClass, boolean seconds, String pattern, ZoneId zone) {
    static final String DEFAULT_PATTERN = DateStorage.DEFAULT.pattern();

    /** @throws IllegalArgumentException if {@code date_class} is missing, or an option is unknown or invalid */
    public static OldFormat of(Map<String, String> options, ZoneId zone) {
        Set<String> unknown = new TreeSet<>(options.keySet());
        unknown.removeAll(Set.of("date_class", "date_precision", "date_string_format"));
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(
                    "unknown options " + unknown + "; give only date_class, date_precision and date_string_format");
        }
        String dateClass =
                choice("date class", options.getOrDefault("date_class", ""), "integer", "real", "text", "iso");
        String precision = choice(
                "date precision", options.getOrDefault("date_precision", "milliseconds"), "milliseconds", "seconds");
        String pattern = options.getOrDefault("date_string_format", DEFAULT_PATTERN);
        try {
            var unused = new SimpleDateFormat(pattern, Locale.US);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the date string format must be a SimpleDateFormat pattern, not \"" + pattern + "\"", e);
        }
        return new OldFormat(dateClass, precision.equals("seconds"), pattern, zone);
    }

    private static String choice(String name, String value, String... choices) {
        String chosen = value.strip().toLowerCase(Locale.ROOT);
        if (!List.of(choices).contains(chosen)) {
            throw new IllegalArgumentException(
                    "the old " + name + " must be one of " + String.join(", ", choices) + ", not \"" + value + "\"");
        }
        return chosen;
    }

    boolean is(String name) {
        return dateClass.equals(name);
    }
}
