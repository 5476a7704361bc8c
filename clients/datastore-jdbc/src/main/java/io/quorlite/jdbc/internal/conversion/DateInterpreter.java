package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.internal.conversion.ColumnRule.Meaning;
import io.quorlite.jdbc.internal.conversion.ColumnRule.Modifier;
import io.quorlite.jdbc.internal.conversion.StoredDate.Form;
import io.quorlite.jdbc.internal.value.DateTimes;
import io.quorlite.jdbc.internal.value.UtcDates;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.temporal.Temporal;
import java.time.zone.ZoneOffsetTransition;
import org.jspecify.annotations.Nullable;

/**
 * The decision of which text in the form {@code utc} a stored value becomes under a rule. Does no I/O. Not thread-safe.
 */
final class DateInterpreter {
    private static final double LAST_JULIAN_DAY = 5_373_484.5;

    /** A limit above the milliseconds of the year 9999, below which no arithmetic overflows. */
    private static final double MILLIS_MAX = 3e14;

    private static final String OUT_OF_RANGE = "is not a date of the years 0000 to 9999; check the old date class and"
            + " precision, or add :milliseconds, :seconds or :julian";

    private final OldFormat old;
    private final boolean marked;
    private final boolean writerIsUtc;
    private final StoredDateParser parser;
    private final boolean sqliteTextIsDistinct;
    private final LegacyCalendar writer;
    private final LegacyCalendar utc = new LegacyCalendar(ZoneOffset.UTC);

    /** @param marked whether the database already has the form {@code utc}, so that text in that form is final */
    DateInterpreter(OldFormat old, boolean marked) {
        this.old = old;
        this.marked = marked;
        this.writerIsUtc = old.zone().normalized().equals(ZoneOffset.UTC);
        this.parser = new StoredDateParser(old);
        this.sqliteTextIsDistinct = parser.parse("2020-01-01 10:00:00").form() == Form.SQLITE;
        this.writer = new LegacyCalendar(old.zone());
    }

    StoredDate parse(Object value) {
        return parser.parse(value);
    }

    boolean writerIsUtc() {
        return writerIsUtc;
    }

    /** Returns whether a value alone suggests that its column holds dates. */
    boolean looksLikeDate(StoredDate stored) {
        Double number = stored.number();
        if (number == null) {
            return stored.form() != Form.OTHER;
        }
        double size = Math.abs(number);
        return (size >= 1e10 && size < 2.6e14) // milliseconds, except within four months of 1970-01-01
                || (old.seconds() && size >= 1e7 && size < 2.6e11)
                || (old.is("real") && number > 1_721_000 && number < LAST_JULIAN_DAY);
    }

    /** Returns whether a value is in the form {@code utc}, and needs no change whatever its column means. */
    boolean isFinal(Object value) {
        if (!(value instanceof String text)) {
            return false;
        }
        StoredDate stored = marked ? parser.parseIso(text) : parser.parse(text);
        Temporal parsed = stored.parsed();
        boolean zoneIsSettled = parsed instanceof LocalDateTime || stored.form() == Form.DRIVER_TIME
                ? marked || writerIsUtc
                : parsed instanceof LocalDate || parsed instanceof LocalTime;
        try {
            return parsed != null && zoneIsSettled && format(parsed).equals(text);
        } catch (UnclearValueException outOfRange) {
            return false;
        }
    }

    /** Returns the text to store in place of a value, or null if the value stays unchanged. */
    @Nullable String replacement(Object value, ColumnRule rule) throws UnclearValueException {
        if (rule.meaning() == Meaning.KEEP || (marked && isFinal(value))) {
            return null;
        }
        try {
            String text = format(interpret(parser.parse(value), rule));
            return text.equals(value) ? null : text;
        } catch (UnclearValueException e) {
            if (rule.has(Modifier.KEEP_INVALID) && e.isInvalid()) {
                return null;
            }
            throw e;
        }
    }

    private Temporal interpret(StoredDate stored, ColumnRule rule) throws UnclearValueException {
        Double number = stored.number();
        Temporal value = number == null ? stored.parsed() : instant(number, rule);
        if (value == null) {
            throw UnclearValueException.invalid("is not a date in the old format; correct the value");
        }
        if (value instanceof LocalTime || value instanceof OffsetTime) {
            if (rule.meaning() != Meaning.TIME) {
                throw UnclearValueException.invalid("is a time without a date; use the meaning time");
            }
            if (value instanceof OffsetTime time) {
                return time.withOffsetSameInstant(ZoneOffset.UTC).toLocalTime();
            }
            // A java.sql.Time is an instant on 1970-01-01, so a shift uses the offset of that day.
            Temporal resolved = resolve(((LocalTime) value).atDate(LocalDate.EPOCH), stored.form(), rule);
            return LocalTime.from(resolved instanceof Instant instant ? localTime(instant) : resolved);
        }
        if (value instanceof LocalDate day) {
            if (rule.meaning() == Meaning.DATE) {
                return day;
            }
            value = day.atStartOfDay();
        }
        if (value instanceof LocalDateTime fields) {
            value = resolve(fields, stored.form(), rule);
        }
        if (rule.meaning() == Meaning.INSTANT) {
            return value;
        }
        LocalDateTime local = value instanceof Instant instant ? localTime(instant) : (LocalDateTime) value;
        return switch (rule.meaning()) {
            case DATE -> date(local, rule);
            case TIME -> time(local, rule);
            default -> local;
        };
    }

    private Instant instant(double number, ColumnRule rule) throws UnclearValueException {
        boolean unitIsStated =
                rule.has(Modifier.MILLISECONDS) || rule.has(Modifier.SECONDS) || rule.has(Modifier.JULIAN);
        boolean julian =
                unitIsStated ? rule.has(Modifier.JULIAN) : old.is("real") && number > 0 && number < LAST_JULIAN_DAY;
        boolean seconds = unitIsStated ? rule.has(Modifier.SECONDS) : old.seconds();
        if (!unitIsStated && !julian && number != Math.rint(number)) {
            throw UnclearValueException.invalid("has a fraction, which the date class " + old.dateClass()
                    + " does not write; add :julian, :seconds or :milliseconds");
        }
        boolean hasTimeAndDate = rule.meaning() == Meaning.INSTANT || rule.meaning() == Meaning.LOCAL_DATETIME;
        if (!unitIsStated && !seconds && hasTimeAndDate && number >= 1e9 && number < 2.2e9) {
            throw UnclearValueException.ambiguous("is " + Instant.ofEpochMilli((long) number) + " as milliseconds, but "
                    + Instant.ofEpochSecond((long) number) + " as the seconds that unixepoch() returns; add"
                    + " :milliseconds or :seconds, or, if the column has both, first multiply its seconds by 1000");
        }
        double millis = julian ? DateTimes.millisOfJulianDay(number) : seconds ? number * 1000 : number;
        if (Math.abs(millis) > MILLIS_MAX) {
            throw UnclearValueException.invalid(OUT_OF_RANGE);
        }
        return Instant.ofEpochMilli(Math.round(millis));
    }

    /** Returns the instant that text without an offset denotes, or its fields if they stay as they are written. */
    private Temporal resolve(LocalDateTime fields, Form form, ColumnRule rule) throws UnclearValueException {
        boolean wantsInstant = rule.meaning() == Meaning.INSTANT;
        if (!wantsInstant && (writerIsUtc || form == Form.DATE)) {
            return fields;
        }
        boolean inUtc = writerIsUtc || isUtc(form, rule);
        if (marked && inUtc != wantsInstant && !writerIsUtc && form.mayBeShifted()) {
            throw UnclearValueException.ambiguous(
                    "would be shifted to another zone, but in a database that has the form utc,"
                            + " such text cannot be told from converted text; convert the rows in a database of their own, and"
                            + " copy them afterwards");
        }
        if (inUtc) {
            // The driver formats a Timestamp with the legacy calendar. The class iso also holds Instants, which do not
            // use it.
            boolean legacy = form == Form.DRIVER && !(old.is("iso") && wantsInstant);
            return legacy ? utc.instant(fields) : fields.toInstant(ZoneOffset.UTC);
        }
        return wantsInstant ? inWritersZone(fields, rule) : fields;
    }

    private boolean isUtc(Form form, ColumnRule rule) throws UnclearValueException {
        if (rule.has(Modifier.UTC_TEXT) || rule.has(Modifier.LOCAL_TEXT)) {
            return rule.has(Modifier.UTC_TEXT);
        }
        if (rule.has(Modifier.MIXED_TEXT)) {
            if (!sqliteTextIsDistinct) {
                throw UnclearValueException.ambiguous(
                        "may come from the driver or from CURRENT_TIMESTAMP, which write the same"
                                + " text with this date class; use :utc-text or :local-text, after appending Z to each UTC value");
            }
            return form == Form.SQLITE;
        }
        if (rule.meaning() != Meaning.INSTANT && !form.mayBeShifted()) {
            return false; // toString wrote a local value as it was
        }
        if (rule.meaning() == Meaning.DATE && form == Form.DRIVER && !rule.has(Modifier.TRUNCATE)) {
            return false; // a shifted date is not the start of a day, and fails for that reason
        }
        throw UnclearValueException.ambiguous("has no offset; add :utc-text if such text is in UTC, as that of"
                + " CURRENT_TIMESTAMP or hibernate.jdbc.time_zone=UTC is, or :local-text if it is in " + old.zone()
                + (sqliteTextIsDistinct ? ", or :mixed-text if only SQLite's text is in UTC" : ""));
    }

    private Instant inWritersZone(LocalDateTime fields, ColumnRule rule) throws UnclearValueException {
        // The legacy calendar has no transitions before 1900.
        ZoneOffsetTransition change =
                fields.getYear() < 1900 ? null : old.zone().getRules().getTransition(fields);
        if (change == null) {
            return writer.instant(fields);
        }
        ZoneOffset earlier = change.isOverlap() ? change.getOffsetBefore() : change.getOffsetAfter();
        ZoneOffset later = change.isOverlap() ? change.getOffsetAfter() : change.getOffsetBefore();
        if (!rule.has(Modifier.EARLIER) && !rule.has(Modifier.LATER)) {
            throw UnclearValueException.ambiguous((change.isOverlap() ? "occurs twice in " : "does not exist in ")
                    + old.zone()
                    + ", because the clocks changed; add :earlier (offset " + earlier + ") or :later (offset " + later
                    + ") for all such values, or update each to text with its offset, such as '"
                    + fields.atOffset(earlier) + "'");
        }
        return fields.toInstant(rule.has(Modifier.EARLIER) ? earlier : later);
    }

    private LocalDateTime localTime(Instant instant) throws UnclearValueException {
        if (Math.abs(instant.getEpochSecond()) > MILLIS_MAX / 1000) {
            throw UnclearValueException.invalid(OUT_OF_RANGE);
        }
        return writer.fields(instant);
    }

    private LocalDate date(LocalDateTime local, ColumnRule rule) throws UnclearValueException {
        LocalDate day = local.toLocalDate();
        // A day on which the clocks change may start after midnight.
        boolean startsDay = local.toLocalTime().equals(LocalTime.MIDNIGHT)
                || local.equals(writer.fields(writer.instant(day.atStartOfDay())));
        if (!startsDay && !rule.has(Modifier.TRUNCATE)) {
            throw UnclearValueException.ambiguous(
                    "is " + local + " in " + old.zone() + ", which is not the start of a day;"
                            + " check the zone and the meaning, or add :truncate to drop the time of day");
        }
        return day;
    }

    private LocalTime time(LocalDateTime local, ColumnRule rule) throws UnclearValueException {
        if (!local.toLocalDate().equals(LocalDate.EPOCH) && !rule.has(Modifier.TRUNCATE)) {
            throw UnclearValueException.ambiguous(
                    "is " + local + " in " + old.zone() + ", but a time is stored on 1970-01-01;"
                            + " check the zone and the meaning, or add :truncate to drop the date");
        }
        return local.toLocalTime();
    }

    private static String format(Temporal value) throws UnclearValueException {
        try {
            return UtcDates.format(value);
        } catch (DateTimeException e) {
            throw UnclearValueException.invalid(OUT_OF_RANGE);
        }
    }
}
