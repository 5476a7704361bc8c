package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.internal.conversion.StoredDate.Form;
import java.text.ParsePosition;
import java.text.SimpleDateFormat;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.Locale;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The parser of every form in which the old date classes and SQLite's functions store dates. Not thread-safe. */
final class StoredDateParser {
    private static final Pattern ISO =
            Pattern.compile("(?:(?<date>[+-]?\\d{4,9}-\\d\\d-\\d\\d)(?:$|(?<between>[T ])(?=\\d)))?"
                    + "(?:(?<time>\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?)"
                    + "(?:(?<offset>Z|[+-]\\d\\d(?::?\\d\\d){0,2})(?:\\[[^]]+])?)?)?");

    /** A number that a column with text affinity has turned into text. */
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,19}(\\.\\d+(e\\+\\d+)?)?");

    private final OldFormat old;
    private final @Nullable SimpleDateFormat custom;
    private final boolean customHasZone;
    private final LegacyCalendar utc = new LegacyCalendar(ZoneOffset.UTC);

    StoredDateParser(OldFormat old) {
        this.old = old;
        customHasZone = old.pattern().replaceAll("'[^']*'", "").matches(".*[XZz].*");
        custom =
                old.pattern().equals(OldFormat.DEFAULT_PATTERN) ? null : new SimpleDateFormat(old.pattern(), Locale.US);
        if (custom != null) {
            custom.setLenient(false);
        }
    }

    /** Parses a value that is not null. */
    StoredDate parse(Object value) {
        // A column with numeric affinity turns the text of a pattern such as yyyyMMdd into a number.
        StoredDate patterned = custom == null || value instanceof byte[] ? null : parse(value.toString(), custom);
        if (patterned != null) {
            return patterned;
        }
        if (value instanceof Number number) {
            return new StoredDate(Form.NUMBER, number.doubleValue(), null); // exact for the milliseconds of any year
        }
        if (!(value instanceof String text) || text.isEmpty()) {
            return StoredDate.OTHER;
        }
        if (NUMBER.matcher(text).matches()) {
            return new StoredDate(Form.NUMBER, Double.valueOf(text), null);
        }
        return parseIso(text);
    }

    private @Nullable StoredDate parse(String text, SimpleDateFormat format) {
        // Parsing a zone name changes the format's zone. The writer's zone settles a name such as CST.
        format.setTimeZone(TimeZone.getTimeZone(customHasZone ? old.zone().normalized() : ZoneOffset.UTC));
        ParsePosition position = new ParsePosition(0);
        Date date = format.parse(text, position);
        if (date == null || position.getIndex() < text.length()) {
            return null;
        }
        if (customHasZone) {
            return StoredDate.text(Form.OFFSET, date.toInstant());
        }
        // The parser also accepts fields of other widths, and would read ".5" as five milliseconds.
        return format.format(date).equals(text) ? StoredDate.text(Form.DRIVER, utc.fields(date.toInstant())) : null;
    }

    /** Parses the text of {@code java.time} and of SQLite, whatever the old pattern is. */
    StoredDate parseIso(String text) {
        Matcher parts = ISO.matcher(text);
        if (text.isEmpty() || !parts.matches()) {
            return StoredDate.OTHER;
        }
        String date = parts.group("date");
        String time = parts.group("time");
        String offset = parts.group("offset");
        try {
            if (time == null) {
                return StoredDate.text(Form.DATE, LocalDate.parse(text));
            }
            LocalTime ofDay = LocalTime.parse(time);
            if (date == null) {
                if (offset != null) {
                    return StoredDate.text(Form.TIME, ofDay.atOffset(ZoneOffset.of(offset)));
                }
                boolean hasSeconds = time.length() > 5;
                return StoredDate.text(old.is("iso") && hasSeconds ? Form.DRIVER_TIME : Form.TIME, ofDay);
            }
            LocalDateTime fields = LocalDate.parse(date).atTime(ofDay);
            if (offset != null) {
                return StoredDate.text(Form.OFFSET, fields.toInstant(ZoneOffset.of(offset)));
            }
            if ("T".equals(parts.group("between"))) {
                return StoredDate.text(Form.JAVA, fields);
            }
            boolean driver = old.is("iso") || (old.is("text") && custom == null && time.length() == 12);
            return StoredDate.text(driver ? Form.DRIVER : Form.SQLITE, fields);
        } catch (DateTimeException e) {
            return StoredDate.OTHER;
        }
    }
}
