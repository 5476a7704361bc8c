package io.quorlite.server.internal.sql;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A Java type with a generator of its values.
 *
 * @param column the column type that H2 and Quorlite get; null if H2 has no type that sorts alike
 * @param generator returns a value that does not depend on the default time zone
 * @param toJava converts a generated value to the type, in the default time zone
 * @param fromJava reverses {@code toJava}
 */
record SampleType(
        Class<?> type,
        @Nullable String column,
        Function<Random, Object> generator,
        Function<Object, Object> toJava,
        Function<Object, Object> fromJava) {
    static final List<String> ZONES =
            List.of("UTC", "America/New_York", "Asia/Tokyo", "Europe/Berlin", "Australia/Lord_Howe", "Asia/Kathmandu");

    private static final String INSTANT = "TIMESTAMP(9) WITH TIME ZONE";

    static final List<SampleType> ALL = List.of(
            of(Instant.class, INSTANT, SampleType::instant),
            of(Timestamp.class, INSTANT, SampleType::instant, Timestamp::from, Timestamp::toInstant),
            of(Date.class, INSTANT, SampleType::millis, Date::from, Date::toInstant),
            of(
                    Calendar.class,
                    INSTANT,
                    SampleType::millis,
                    at -> GregorianCalendar.from(zoned(at)),
                    Calendar::toInstant),
            of(ZonedDateTime.class, INSTANT, SampleType::instant, SampleType::zoned, ZonedDateTime::toInstant),
            of(
                    OffsetDateTime.class,
                    INSTANT,
                    SampleType::instant,
                    at -> zoned(at).toOffsetDateTime(),
                    OffsetDateTime::toInstant),
            of(
                    OffsetTime.class,
                    "TIME(9)",
                    r -> local(r).toLocalTime(),
                    time -> time.atOffset(ZoneOffset.UTC)
                            .withOffsetSameInstant(zoned(Instant.EPOCH).getOffset()),
                    time -> time.withOffsetSameInstant(ZoneOffset.UTC).toLocalTime()),
            of(LocalDateTime.class, "TIMESTAMP(9)", SampleType::local),
            of(LocalDate.class, "DATE", r -> local(r).toLocalDate()),
            of(LocalTime.class, "TIME(9)", r -> local(r).toLocalTime()),
            // java.sql.Date cannot hold the ten days that the Gregorian calendar skipped
            of(
                    java.sql.Date.class,
                    "DATE",
                    r -> LocalDate.of(1583 + r.nextInt(600), 1, 1).plusDays(r.nextInt(366)),
                    java.sql.Date::valueOf,
                    java.sql.Date::toLocalDate),
            of(Time.class, "TIME", r -> local(r).toLocalTime().withNano(0), Time::valueOf, Time::toLocalTime),
            of(
                    BigDecimal.class,
                    "DECIMAL(40,4)",
                    r -> new BigDecimal(integer(r), r.nextInt(5)).stripTrailingZeros(),
                    number -> number.setScale(4),
                    BigDecimal::stripTrailingZeros),
            of(BigInteger.class, "DECIMAL(40,0)", SampleType::integer),
            of(Long.class, "BIGINT", r -> r.nextLong() >> r.nextInt(64)),
            of(Integer.class, "INTEGER", r -> r.nextInt() >> r.nextInt(32)),
            of(Short.class, "SMALLINT", r -> (short) r.nextInt()),
            of(Byte.class, "TINYINT", r -> (byte) r.nextInt()),
            of(Boolean.class, "BOOLEAN", Random::nextBoolean),
            of(Double.class, "DOUBLE PRECISION", r -> r.nextGaussian() * Math.pow(10, r.nextInt(600) - 300)),
            of(Float.class, "REAL", r -> (float) (r.nextGaussian() * Math.pow(10, r.nextInt(60) - 30))),
            of(
                    String.class,
                    "VARCHAR(20)",
                    r -> pick(r, List.of("", "x", "X", "é", "x'", "x\0")) + pick(r, List.of("", "a", " "))),
            of(String.class, null, r -> "x" + Character.toString(r.nextInt(Character.MAX_CODE_POINT))),
            of(Character.class, null, r -> (char) r.nextInt()),
            of(
                    byte[].class,
                    null,
                    r -> Long.toHexString(r.nextLong() | Long.MIN_VALUE).substring(2 * r.nextInt(9)),
                    HexFormat.of()::parseHex,
                    HexFormat.of()::formatHex),
            of(UUID.class, "UUID", r -> new UUID(r.nextLong(), r.nextLong())),
            of(Duration.class, null, r -> Duration.ofNanos(r.nextLong())),
            of(Period.class, null, r -> Period.of(r.nextInt(9), r.nextInt(20), -r.nextInt(40))),
            of(DayOfWeek.class, null, r -> DayOfWeek.from(local(r))),
            of(Year.class, null, r -> Year.from(local(r))),
            of(YearMonth.class, null, r -> YearMonth.from(local(r))),
            of(ZoneId.class, null, r -> ZoneId.of(pick(r, ZONES))));

    private static <T> SampleType of(Class<T> type, @Nullable String column, Function<Random, T> generator) {
        return of(type, column, generator, value -> value, value -> value);
    }

    @SuppressWarnings("unchecked") // toJava receives only the generator's values
    private static <G, T> SampleType of(
            Class<T> type,
            @Nullable String column,
            Function<Random, G> generator,
            Function<G, T> toJava,
            Function<T, G> fromJava) {
        return new SampleType(
                type,
                column,
                generator::apply,
                value -> toJava.apply((G) value),
                value -> fromJava.apply(type.cast(value)));
    }

    static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a local time, which is often in or beside a gap or an overlap of one of the {@link #ZONES}. */
    private static LocalDateTime local(Random random) {
        LocalDateTime time =
                LocalDateTime.of(1 + random.nextInt(9998), 1, 1, 0, 0).plusSeconds(random.nextInt(31_536_000));
        if (random.nextBoolean()) {
            Instant start =
                    LocalDateTime.of(1880 + random.nextInt(160), 1, 1, 0, 0).toInstant(ZoneOffset.UTC);
            ZoneOffsetTransition change =
                    ZoneId.of(pick(random, ZONES)).getRules().nextTransition(start);
            if (change != null) {
                time = (random.nextBoolean()
                                ? change.getDateTimeBefore()
                                : LocalDateTime.ofInstant(change.getInstant(), ZoneOffset.UTC))
                        .plusMinutes(30L * (random.nextInt(5) - 2));
            }
        }
        return time.withNano(pick(random, List.of(0, 0, 1, 120_000, 500_000_000, 500_000_001, 999_999_999)));
    }

    private static Instant instant(Random random) {
        return local(random).toInstant(ZoneOffset.UTC);
    }

    private static Instant millis(Random random) {
        return instant(random).truncatedTo(ChronoUnit.MILLIS);
    }

    private static ZonedDateTime zoned(Instant moment) {
        return moment.atZone(ZoneId.systemDefault());
    }

    private static BigInteger integer(Random random) {
        BigInteger size = new BigInteger(1 + random.nextInt(80), random);
        return random.nextBoolean() ? size : size.negate();
    }

    @Override
    public String toString() {
        return type.getTypeName();
    }
}
