package io.quorlite.jdbc.internal.conversion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.internal.value.DateStorage;
import io.quorlite.jdbc.internal.value.DateStorage.DateClass;
import io.quorlite.jdbc.internal.value.UtcDates;
import io.quorlite.testing.Seeds;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DateInterpreterTest {
    private static final ZoneId NEW_YORK = ZoneId.of("America/New_York");
    private static final TimeZone UTC = TimeZone.getTimeZone("UTC");

    private static DateInterpreter interpreter(String dateClass, @Nullable String pattern, boolean marked) {
        Map<String, String> options = new HashMap<>(Map.of("date_class", dateClass));
        if (pattern != null) {
            options.put("date_string_format", pattern);
        }
        return new DateInterpreter(OldFormat.of(options, NEW_YORK), marked);
    }

    /** Returns the value of an SQL literal. */
    private static Object value(String literal) {
        if (literal.startsWith("'")) {
            return literal.substring(1, literal.length() - 1);
        }
        return literal.contains(".") ? (Object) Double.valueOf(literal) : (Object) Long.valueOf(literal);
    }

    private static Object convert(DateInterpreter dates, Object stored, String rule) throws UnclearValueException {
        return Objects.requireNonNullElse(dates.replacement(stored, ColumnRule.parse(rule)), stored);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            integer | | 1580531415500                      | instant                  | 2020-02-01 04:30:15.500
            integer | | '1580531415500'                    | local-datetime           | 2020-01-31 23:30:15.500
            integer | | 1580531415500.0                    | date:truncate            | 2020-01-31
            integer | | 1580531415500                      | time:truncate            | 23:30:15.500
            integer | | 1580531415                         | instant:seconds          | 2020-02-01 04:30:15
            integer | | 1580531415                         | instant:milliseconds     | 1970-01-19 07:02:11.415
            integer | | 2458880.5                          | instant:julian           | 2020-02-01 00:00:00
            real    | | 2458880                            | instant                  | 2020-01-31 12:00:00
            real    | | 1580531415500                      | instant                  | 2020-02-01 04:30:15.500
            integer | | '2020-01-31T23:30+01:00[Europe/Paris]' | instant              | 2020-01-31 22:30:00
            integer | | '2020-02-01T04:30Z'                | local-datetime           | 2020-01-31 23:30:00
            integer | | '23:30-05:00'                      | time                     | 04:30:00
            integer | | '2020-01-31 23:30:15'              | instant:mixed-text       | 2020-01-31 23:30:15
            text    | | '2020-01-31 23:30:15.000'          | instant:mixed-text       | 2020-02-01 04:30:15
            integer | | '2020-01-31 23:30:15'              | local-datetime:utc-text  | 2020-01-31 18:30:15
            iso     | | '2020-11-01 01:30:00'              | instant:local-text:earlier | 2020-11-01 05:30:00
            iso     | | '2020-11-01 01:30:00'              | instant:local-text:later | 2020-11-01 06:30:00
            iso     | | '2020-03-08 02:30:00'              | instant:local-text:later | 2020-03-08 07:30:00
            iso     | | '15:00:00'                         | time:utc-text            | 10:00:00
            iso     | | '04:00:00.5'                       | time:utc-text            | 23:00:00.500
            iso     | | '15:00:00'                         | time:local-text          | 15:00:00
            iso     | | '15:00'                            | time                     | 15:00:00
            integer | | '15:00:07'                         | time                     | 15:00:07
            integer | | '15:00:07'                         | time:utc-text            | 10:00:07
            text    | | '1970-01-01 13:00:00.000'          | time:utc-text            | 08:00:00
            text    | | '2020-07-01T10:00'                 | local-datetime           | 2020-07-01 10:00:00
            integer | | 'unknown'                          | instant:keep-invalid     | unknown
            text    | yyyyMMdd | 20200131                  | date                     | 2020-01-31
            text    | yyyy-dd-MM | '2020-02-01'            | date                     | 2020-01-02
            text    | dd.MM.yyyy HH:mm Z | '31.01.2020 23:30 -0500' | instant         | 2020-02-01 04:30:00
            text    | yyyy-MM-dd'T'HH:mm'Z' | '2020-01-31T23:30Z' | instant:local-text | 2020-02-01 04:30:00
            """)
    void convertsAsTheRuleSays(String dateClass, @Nullable String pattern, String stored, String rule, String expected)
            throws Exception {
        assertThat(convert(interpreter(dateClass, pattern, false), value(stored), rule))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            integer | '2020-01-31 23:30:15' | instant                         | add :utc-text
            integer | '2020-01-31 23:30:15' | local-datetime:keep-invalid     | add :utc-text
            iso     | '15:00:00'            | time                            | add :utc-text
            iso     | '2020-07-01 14:00:00' | local-datetime                  | add :utc-text
            text    | '1970-01-01 13:00:00.000' | time                        | add :utc-text
            text    | '2020-07-01 15:00:00.000' | date:truncate               | add :utc-text
            iso     | '2020-01-31 23:30:15' | instant:mixed-text              | which write the same text
            iso     | '2020-11-01 01:30:00' | instant:local-text:keep-invalid | occurs twice in America/New_York
            iso     | '2020-03-08 02:30:00' | instant:local-text              | does not exist in America/New_York
            integer | 1580428800000         | date                            | not the start of a day
            integer | 1580531415500         | time                            | stored on 1970-01-01
            integer | 1580531415            | instant                         | unixepoch()
            integer | 2458880.5             | instant                         | has a fraction
            integer | 1580531415500         | instant:seconds                 | 0000 to 9999
            integer | 9223372036854775807   | local-datetime                  | 0000 to 9999
            integer | '+999999999-01-01T00:00Z' | date                        | 0000 to 9999
            integer | '2020-02-30'          | date                            | not a date
            integer | ''                    | date                            | not a date
            integer | '23:30'               | instant                         | a time without a date
            """)
    void rejectsValueThatItWouldHaveToGuess(String dateClass, String stored, String rule, String reason) {
        assertThatThrownBy(() -> convert(interpreter(dateClass, null, false), value(stored), rule))
                .isInstanceOf(UnclearValueException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void shiftsNoTextThatMayAlreadyBeConverted() throws Exception {
        DateInterpreter marked = interpreter("text", null, true);
        assertThat(convert(marked, "2020-01-31 23:30:15.123", "instant:local-text"))
                .isEqualTo("2020-01-31 23:30:15.123");
        assertThatThrownBy(() -> convert(marked, "2020-01-31 23:30:15.000", "instant:local-text"))
                .hasMessageContaining("cannot be told from converted text");
    }

    @Test
    void usesTheCalendarOfTimestampForOldYears() throws Exception {
        DateInterpreter dates = interpreter("integer", null, false);
        for (String day : List.of("0001-01-01", "1500-03-01", "1850-06-15", "9999-12-31")) {
            long millis = millis(LocalDate.parse(day).atStartOfDay(), TimeZone.getTimeZone(NEW_YORK));
            assertThat(convert(dates, millis, "date")).isEqualTo(day);
        }
    }

    /** The driver's old classes write random values, half of them near a transition, in the ways that frameworks do. */
    @Test
    void everyOldValueBecomesTheTextOfItsJavaValueOnce() throws Exception {
        List<String> zones =
                List.of("UTC", "America/New_York", "Asia/Tokyo", "America/Sao_Paulo", "Australia/Lord_Howe");
        for (long seed : Seeds.take(5_000)) {
            Random random = new Random(new Random(seed).nextLong());
            ZoneId zone = ZoneId.of(zones.get(random.nextInt(zones.size())));
            DateClass dateClass = List.of(DateClass.INTEGER, DateClass.REAL, DateClass.TEXT, DateClass.ISO)
                    .get(random.nextInt(4));
            boolean seconds = random.nextBoolean();
            String pattern = random.nextBoolean() ? OldFormat.DEFAULT_PATTERN : "dd/MMM/yyyy hh:mm:ss.SSS a";
            Instant instant = Instant.ofEpochMilli(random.nextLong(-2_100_000_000_000L, 4_000_000_000_000L));
            ZoneOffsetTransition change = zone.getRules().nextTransition(instant);
            if (change != null && random.nextBoolean()) {
                instant = change.getInstant().plusMillis(random.nextLong(-4_000_000, 4_000_000));
            }
            check(
                    new DateStorage(dateClass, seconds, pattern),
                    zone,
                    instant.truncatedTo(seconds ? ChronoUnit.SECONDS : ChronoUnit.MILLIS));
        }
    }

    private static void check(DateStorage writer, ZoneId zone, Instant instant) throws Exception {
        TimeZone jvm = TimeZone.getTimeZone(zone);
        LocalDateTime local = LocalDateTime.ofInstant(instant, zone);
        LocalDate day = local.toLocalDate();
        boolean first = local.atZone(zone).toInstant().equals(instant);
        String unit = writer.dateClass() == DateClass.INTEGER && !writer.seconds() && instant.toEpochMilli() < 3e9
                ? ":milliseconds"
                : "";
        Time time = new Time(millis(local.toLocalTime().atDate(LocalDate.EPOCH), jvm));
        String asWritten = writer.dateClass() == DateClass.ISO ? ":local-text" : "";
        record Written(Object stored, String rule, Object meant) {}
        List<Written> values = List.of(
                new Written(writer.toParameter(Timestamp.from(instant), UTC), "instant:utc-text" + unit, instant),
                new Written(
                        writer.toParameter(Timestamp.from(instant), jvm),
                        "instant:local-text" + unit + (first ? ":earlier" : ":later"),
                        instant),
                new Written(
                        writer.toParameter(Timestamp.from(instant), jvm), "local-datetime:local-text" + unit, local),
                new Written(writer.toParameter(Timestamp.from(instant), UTC), "local-datetime:utc-text" + unit, local),
                new Written(writer.toParameter(new java.sql.Date(millis(day.atStartOfDay(), jvm)), jvm), "date", day),
                new Written(writer.toParameter(time, jvm), "time:local-text", local.toLocalTime()),
                new Written(writer.toParameter(time, UTC), "time:utc-text", local.toLocalTime()),
                new Written(writer.toParameter(instant, null), "instant:utc-text", instant),
                new Written(writer.toParameter(instant.atZone(zone), null), "instant:utc-text", instant),
                new Written(
                        writer.toParameter(instant.atOffset(ZoneOffset.ofHours(3)), null), "instant:utc-text", instant),
                new Written(writer.toParameter(local, null), "local-datetime" + asWritten, local),
                new Written(writer.toParameter(day, null), "date", day),
                new Written(writer.toParameter(local.toLocalTime(), null), "time" + asWritten, local.toLocalTime()));
        OldFormat old = OldFormat.of(
                Map.of(
                        "date_class", writer.dateClass().name(),
                        "date_precision", writer.seconds() ? "seconds" : "milliseconds",
                        "date_string_format", writer.pattern()),
                zone);
        DateInterpreter once = new DateInterpreter(old, false);
        DateInterpreter again = new DateInterpreter(old, true);
        for (Written value : values) {
            Object converted = convert(once, value.stored(), value.rule());
            assertThat(converted).as("%s with %s", value, old).isEqualTo(UtcDates.format(value.meant()));
            assertThat(convert(again, converted, value.rule()))
                    .as("%s again", value)
                    .isEqualTo(converted);
        }
    }

    /** Returns the milliseconds that {@code Timestamp.valueOf} gives in a JVM with this zone. */
    private static long millis(LocalDateTime local, TimeZone zone) {
        GregorianCalendar calendar = new GregorianCalendar(zone);
        calendar.clear();
        calendar.set(
                local.getYear(),
                local.getMonthValue() - 1,
                local.getDayOfMonth(),
                local.getHour(),
                local.getMinute(),
                local.getSecond());
        return calendar.getTimeInMillis() + local.getNano() / 1_000_000;
    }
}
