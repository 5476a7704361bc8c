package io.quorlite.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.testing.JdkSensitive;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every getter matches sqlite-jdbc for every storage class, except for the differences listed here. */
@JdkSensitive
class ConversionsTest {
    private static final Map<String, String> OLD_DATES = Map.of("date_class", "integer");

    private static final String[] VALUES = {
        "null",
        "0",
        "5",
        "300",
        "-70000",
        "5000000000",
        "4294967296",
        "9223372036854775807",
        "1580702706789",
        "1.5",
        "-0.0",
        "0.1 + 0.2",
        "1.0 / 3",
        "1e300",
        "9e18",
        "123456789.125",
        "2459000.25",
        "2458882.67",
        "1e999",
        "''",
        "'0'",
        "'12'",
        "'-12'",
        "' 12x'",
        "'1.5e3'",
        "'abc'",
        "'true'",
        "'99999999999999999999'",
        "'2020-02-03'",
        "'2020-02-03 04:05:06'",
        "'2020-02-03 04:05:06.789'",
        "'2020-02-03T04:05:06'",
        "'04:05:06'",
        "'é😀'",
        "'a' || char(0) || 'b'",
        "x''",
        "x'00ff41'",
        "x'3132'",
        "x'31322E35'"
    };

    private interface Getter {
        Object get(ResultSet rows) throws SQLException;
    }

    private static Map<String, Getter> getters() {
        Calendar utc = Calendar.getInstance(TimeZone.getTimeZone("UTC"));
        Map<String, Getter> getters = new LinkedHashMap<>();
        getters.put("getString", rows -> rows.getString(1));
        getters.put("getBoolean", rows -> rows.getBoolean(1));
        getters.put("getByte", rows -> rows.getByte(1));
        getters.put("getShort", rows -> rows.getShort(1));
        getters.put("getInt", rows -> rows.getInt(1));
        getters.put("getLong", rows -> rows.getLong(1));
        getters.put("getFloat", rows -> rows.getFloat(1));
        getters.put("getDouble", rows -> rows.getDouble(1));
        getters.put("getBigDecimal", rows -> rows.getBigDecimal(1));
        getters.put("getBytes", rows -> rows.getBytes(1));
        getters.put("getObject", rows -> rows.getObject(1));
        getters.put("getDate", rows -> rows.getDate(1));
        getters.put("getTime", rows -> rows.getTime(1));
        getters.put("getTimestamp", rows -> rows.getTimestamp(1));
        getters.put("getDate UTC", rows -> rows.getDate(1, utc));
        getters.put("getTime UTC", rows -> rows.getTime(1, utc));
        getters.put("getTimestamp UTC", rows -> rows.getTimestamp(1, utc));
        getters.put("getAsciiStream", rows -> rows.getAsciiStream(1));
        getters.put("getBinaryStream", rows -> rows.getBinaryStream(1));
        getters.put("getCharacterStream", rows -> rows.getCharacterStream(1));
        getters.put("getNCharacterStream", rows -> rows.getNCharacterStream(1));
        getters.put("getNString", rows -> rows.getNString(1));
        getters.put("getClob", rows -> rows.getClob(1));
        getters.put("getBlob", rows -> rows.getBlob(1));
        getters.put("getNClob", rows -> rows.getNClob(1));
        getters.put("getURL", rows -> rows.getURL(1));
        getters.put("getArray", rows -> rows.getArray(1));
        getters.put("getRef", rows -> rows.getRef(1));
        getters.put("getRowId", rows -> rows.getRowId(1));
        getters.put("getSQLXML", rows -> rows.getSQLXML(1));
        for (Class<?> type : List.of(
                String.class,
                Boolean.class,
                Integer.class,
                Long.class,
                Float.class,
                Double.class,
                BigDecimal.class,
                byte[].class,
                Date.class,
                Time.class,
                Timestamp.class,
                LocalDate.class,
                LocalTime.class,
                LocalDateTime.class)) {
            getters.put("getObject " + type.getSimpleName(), rows -> rows.getObject(1, type));
        }
        return getters;
    }

    /** An intended difference from sqlite-jdbc, and its reason. The getter and the value are regular expressions. */
    private record Difference(String getter, String value, String reason) {}

    private static final List<Difference> DIFFERENCES = List.of(
            new Difference("get(NString|Blob|NClob)", ".*", "it does not have them"),
            new Difference(".*(String|CharacterStream|Clob|AsciiStream)", "x'00ff41'", "it replaces invalid UTF-8"),
            new Difference("getAsciiStream", "'é😀'", "it replaces other characters with question marks"),
            new Difference("getURL", "null", "it does not have it; null is null"),
            new Difference(
                    "getBigDecimal|getObject (Boolean|Integer|Long|Float|Double|BigDecimal)",
                    "null",
                    "null is null, as JDBC asks"),
            new Difference(
                    "getObject (Integer|Long|Float|Double)",
                    "'.*'|x'.*'",
                    "it takes no number from a text, not even a whole one"),
            new Difference("getBoolean|getObject Boolean", "'true'|0.1 . 0.2|1.0 / 3", "it takes these for false"),
            new Difference("get(Short|Int|Long)", "'1.5e3'", "it ignores the exponent"),
            new Difference(".*BigDecimal", "-0.0|1.0 / 3|1e300|9e18", "a real is read as its shortest decimal"),
            new Difference(".*(Date|Time|Timestamp|LocalDateTime).*", "x'.*'", "it takes a blob for a number"),
            new Difference(
                    ".*(Date|Time|Timestamp|LocalDateTime).*",
                    "'(2020-02-03(T04:05:06)?|04:05:06)'",
                    "it reads texts of one form alone"),
            new Difference(
                    ".*(Date|Time|Timestamp|LocalDateTime).*",
                    "2458882.67",
                    "it cuts milliseconds that its arithmetic lost"),
            new Difference(".*(Date|Time|Timestamp|LocalDateTime).*", "9e18|1e300|1e999", "no calendar has these days"),
            new Difference(
                    "getTimestamp UTC",
                    "[-0-9. +/]*[.][-0-9. +/]*",
                    "it ignores the calendar where the value is a real"),
            new Difference("getObject LocalTime", ".*", "it cuts the milliseconds"));

    /** Returns whether a getter must fail, although sqlite-jdbc returns zero or the number's lower bits. */
    private static boolean isNotANumberOfTheType(String getter, String value) {
        String notNumbers = "''|' 12x'|'abc'|'20\\d\\d-.*|'04:05:06'|'é😀'|'a' .*|x''|x'00ff41'";
        String notLongs = "'true'|1e300|1e999|'99999999999999999999'";
        String notInts = notLongs + "|5000000000|4294967296|9223372036854775807|1580702706789|9e18";
        String notShorts = notInts + "|-70000|123456789.125|2459000.25|2458882.67";
        return switch (getter) {
            case "getBoolean", "getObject Boolean" -> value.matches(notNumbers);
            case "getByte" -> value.matches(notNumbers + "|" + notShorts + "|300|'1.5e3'");
            case "getShort" -> value.matches(notNumbers + "|" + notShorts);
            case "getInt", "getObject Integer" -> value.matches(notNumbers + "|" + notInts);
            case "getLong", "getObject Long" -> value.matches(notNumbers + "|" + notLongs);
            case "getFloat", "getObject Float" -> value.matches(notNumbers + "|'true'|1e300");
            case "getDouble", "getObject Double" -> value.matches(notNumbers + "|'true'");
            default -> false;
        };
    }

    @Test
    void gettersMatchSqliteJdbc(@TempDir Path temp) throws Exception {
        List<String> unexplained = new ArrayList<>();
        Set<Difference> seen = new HashSet<>();
        TimeZone zone = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:");
                Connection ours = new QuorliteDataSource(new PlainSessionSource(temp.resolve("test.db")), OLD_DATES)
                        .getConnection()) {
            for (String value : VALUES) {
                for (Map.Entry<String, Getter> getter : getters().entrySet()) {
                    String expected = read(plain, value, getter.getValue());
                    String actual = read(ours, value, getter.getValue());
                    if (isNotANumberOfTheType(getter.getKey(), value)) {
                        assertThat(actual)
                                .as("%s of %s", getter.getKey(), value)
                                .isEqualTo("fails");
                    } else if (!expected.equals(actual)) {
                        DIFFERENCES.stream()
                                .filter(known ->
                                        getter.getKey().matches(known.getter()) && value.matches(known.value()))
                                .findFirst()
                                .ifPresentOrElse(
                                        seen::add,
                                        () -> unexplained.add(getter.getKey() + " of " + value + ": " + expected
                                                + ", here " + actual));
                    }
                }
            }
        } finally {
            TimeZone.setDefault(zone);
        }
        assertThat(unexplained).isEmpty();
        assertThat(seen).containsExactlyInAnyOrderElementsOf(DIFFERENCES);
    }

    private interface Setter {
        void set(PreparedStatement statement) throws SQLException;
    }

    @Test
    void settersMatchSqliteJdbc(@TempDir Path temp) throws Exception {
        List<Setter> setters = new ArrayList<>();
        for (Object value : new Object[] {
            1,
            2L,
            (short) 3,
            true,
            'c',
            1.5f,
            0.1f,
            2.5,
            "s",
            new byte[] {1},
            new byte[0],
            new Date(5),
            new Time(5),
            new Timestamp(5),
            new java.util.Date(5),
            LocalDate.EPOCH,
            LocalTime.NOON,
            LocalDate.EPOCH.atTime(LocalTime.NOON),
            Instant.EPOCH,
            new UUID(1, 2),
            Thread.State.NEW
        }) {
            setters.add(statement -> statement.setObject(1, value));
            setters.add(statement -> statement.setObject(1, value, Types.VARCHAR));
        }
        setters.add(statement -> statement.setObject(1, null));
        setters.add(statement -> statement.setNull(1, Types.INTEGER));
        setters.add(statement -> statement.setByte(1, (byte) -1));
        setters.add(statement ->
                statement.setTimestamp(1, new Timestamp(5), Calendar.getInstance(TimeZone.getTimeZone("UTC"))));
        setters.add(statement -> statement.setAsciiStream(1, new ByteArrayInputStream(new byte[] {65, 66}), 1));
        setters.add(statement -> statement.setBinaryStream(1, new ByteArrayInputStream(new byte[] {1, 2})));
        setters.add(statement -> statement.setBlob(1, new ByteArrayInputStream(new byte[] {1, 2})));
        setters.add(statement -> statement.setCharacterStream(1, new StringReader("é😀x"), 3));
        setters.add(statement -> statement.setClob(1, new StringReader("é")));
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:");
                Connection ours = new QuorliteDataSource(new PlainSessionSource(temp.resolve("test.db")), OLD_DATES)
                        .getConnection()) {
            for (int i = 0; i < setters.size(); i++) {
                assertThat(stored(ours, setters.get(i))).as("setter %s", i).isEqualTo(stored(plain, setters.get(i)));
            }
            // sqlite-jdbc stores a Byte as text.
            assertThat(stored(ours, statement -> statement.setObject(1, (byte) 4)))
                    .isEqualTo("integer 4");
        }
    }

    private static String stored(Connection connection, Setter setter) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT typeof(?1) || ' ' || quote(?1)")) {
            setter.set(statement);
            try (ResultSet rows = statement.executeQuery()) {
                rows.next();
                return rows.getString(1);
            }
        }
    }

    private static String read(Connection connection, String value, Getter getter) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT " + value)) {
            rows.next();
            try {
                Object read = getter.get(rows);
                return shown(read) + (rows.wasNull() ? " null" : "");
            } catch (SQLException | RuntimeException e) {
                return "fails";
            }
        }
    }

    private static String shown(Object value) throws SQLException {
        try {
            if (value instanceof InputStream stream) {
                return shown(stream.readAllBytes());
            }
            if (value instanceof Reader reader) {
                StringWriter text = new StringWriter();
                reader.transferTo(text);
                return text.toString();
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        if (value instanceof byte[] bytes) {
            return Arrays.toString(bytes);
        }
        if (value instanceof java.util.Date date) {
            return date.getClass().getSimpleName() + " " + date.getTime();
        }
        if (value instanceof Clob clob) {
            return clob.getSubString(1, (int) clob.length());
        }
        return value == null ? "null" : value.getClass().getSimpleName() + " " + value;
    }
}
