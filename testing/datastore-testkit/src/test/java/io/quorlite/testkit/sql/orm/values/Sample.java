package io.quorlite.testkit.sql.orm.values;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.data.relational.core.mapping.Table;

/** An entity of JPA and of Spring Data JDBC with an attribute of each type. A generated row sets only one of them. */
@Entity(name = "Sample")
@Table("sample")
public class Sample {
    private static final int ROWS_PER_ATTRIBUTE = 6;

    /** Times that do not exist, or exist twice, in one of the test's zones, and times around 1970 and 1900. */
    private static final List<String> EDGES = List.of(
            "2021-03-14T02:30",
            "2021-11-07T01:30",
            "2021-11-07T05:30",
            "2021-11-07T06:30",
            "2018-11-04T00:00",
            "2011-12-30T12:00",
            "1969-12-31T23:59:59.999",
            "1970-01-01T00:00",
            "1880-06-01T00:00:00.000001");

    private static final List<String> TEXTS = List.of("", "a", "A", "a ", "Émile", "x'y", "日本", "😀😀", "ab", "B%");

    @Id
    @org.springframework.data.annotation.Id
    Integer id;

    @Column(precision = 19, scale = 2)
    BigDecimal price;

    BigInteger huge;
    Boolean flag;
    Byte tiny;
    Short brief;
    Integer medium;
    Long wide;
    Float single;
    Double twofold;
    Character letter;
    String words;
    byte[] bytes;
    UUID uuid;
    DayOfWeek weekday;
    LocalDate born;
    LocalTime opens;
    LocalDateTime starts;
    Instant expires;
    OffsetDateTime shifted;
    OffsetTime clock;
    ZonedDateTime zoned;
    Date legacy;
    Calendar calendar;
    Timestamp stamp;
    java.sql.Date sqldate;
    Time sqltime;

    /** One attribute's value, in a row of its own. */
    record Row(int id, Field attribute, Object value) {
        Sample entity() throws IllegalAccessException {
            Sample entity = new Sample();
            entity.id = id;
            attribute.set(entity, value);
            return entity;
        }
    }

    static List<Field> attributes() {
        return Stream.of(Sample.class.getDeclaredFields())
                .filter(field -> field.getModifiers() == 0 && !field.getName().equals("id"))
                .toList();
    }

    /** Returns the rows of a seed. Call it again in each zone, because a {@code java.sql.Date} depends on the zone. */
    static List<Row> rows(long seed) {
        Random random = new Random(seed);
        List<Row> rows = new ArrayList<>();
        for (Field attribute : attributes()) {
            if (attribute.getType() == String.class) {
                TEXTS.forEach(text -> rows.add(new Row(rows.size(), attribute, text)));
            }
            long[] seeds = random.longs(ROWS_PER_ATTRIBUTE - 1).toArray();
            for (int i = 0; i < ROWS_PER_ATTRIBUTE; i++) { // the last value repeats the first
                rows.add(new Row(
                        rows.size(), attribute, draw(attribute.getName(), new Random(seeds[i % seeds.length]))));
            }
        }
        return rows;
    }

    private static Object draw(String attribute, Random random) {
        long number = random.nextLong() >> random.nextInt(Long.SIZE);
        LocalDateTime time = random.nextBoolean()
                ? LocalDateTime.parse(EDGES.get(random.nextInt(EDGES.size())))
                : LocalDateTime.of(1700, 1, 1, 0, 0)
                        .plusSeconds(random.nextLong(16_000_000_000L))
                        .withNano(random.nextInt(1_000_000) * 1000);
        ZoneOffset offset = ZoneOffset.ofTotalSeconds(random.nextInt(-18, 19) * 1800);
        Instant instant = time.toInstant(ZoneOffset.UTC);
        return switch (attribute) {
            case "price" -> BigDecimal.valueOf(number, 2);
            case "huge" -> BigInteger.valueOf(number).multiply(BigInteger.valueOf(random.nextInt(1, 1000)));
            case "flag" -> random.nextBoolean();
            case "tiny" -> (byte) number;
            case "brief" -> (short) number;
            case "medium" -> (int) number;
            case "wide" -> number;
            case "single" -> (float) (number * random.nextDouble());
            case "twofold" -> number * random.nextDouble();
            case "letter" -> "aAß日'".charAt(random.nextInt(5));
            case "words" -> TEXTS.get(random.nextInt(TEXTS.size()));
            case "bytes" -> BigInteger.valueOf(number).toByteArray();
            case "uuid" -> new UUID(random.nextLong(), number);
            case "weekday" -> time.getDayOfWeek();
            case "born" -> time.toLocalDate();
            case "opens" -> time.toLocalTime().withNano(0); // H2's default precision
            case "starts" -> time;
            case "expires" -> instant;
            case "shifted" -> instant.atOffset(offset);
            case "clock" -> time.toLocalTime().withHour(12).withNano(0).atOffset(offset);
            case "zoned" -> instant.atZone(offset);
            case "legacy" -> Date.from(instant);
            case "calendar" ->
                new Calendar.Builder().setInstant(instant.toEpochMilli()).build();
            case "stamp" -> Timestamp.from(instant);
            // Samoa skipped a day, which a java.sql.Date cannot hold there.
            case "sqldate" -> java.sql.Date.valueOf(time.toLocalDate().withDayOfMonth(4));
            case "sqltime" -> Time.valueOf(time.toLocalTime());
            default -> throw new IllegalArgumentException("no generator for " + attribute);
        };
    }

    /** Returns text that is equal for equal values in all zones. An offset is not part of a value. */
    static String show(Object value) {
        if (value instanceof java.sql.Date || value instanceof Time) {
            return value.toString();
        }
        if (value instanceof Date date) {
            return date.toInstant().toString();
        }
        if (value instanceof Calendar calendar) {
            return calendar.toInstant().toString();
        }
        if (value instanceof OffsetDateTime time) {
            return time.toInstant().toString();
        }
        if (value instanceof ZonedDateTime time) {
            return time.toInstant().toString();
        }
        if (value instanceof OffsetTime time) {
            return time.withOffsetSameInstant(ZoneOffset.UTC).toString();
        }
        if (value instanceof BigDecimal number) {
            return number.stripTrailingZeros().toPlainString();
        }
        return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(value);
    }
}
