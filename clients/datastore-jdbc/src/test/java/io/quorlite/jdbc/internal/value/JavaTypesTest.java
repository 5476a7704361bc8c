package io.quorlite.jdbc.internal.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.StringReader;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.util.List;
import java.util.Objects;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class JavaTypesTest {
    private static final TimeZone NEW_YORK = TimeZone.getTimeZone("America/New_York");

    private final TimeZone zone = TimeZone.getDefault();

    @BeforeEach
    void moveToTokyo() {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
    }

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(zone);
    }

    private static String text(Object date, @Nullable TimeZone calendar) throws SQLException {
        return ((UtcDates.Parameter) Objects.requireNonNull(JavaTypes.store(date, UtcDates.FORM, calendar))).text();
    }

    private static <T> T read(String text, Class<T> type) throws SQLException {
        return Objects.requireNonNull(JavaTypes.read(text, type, UtcDates.FORM, null));
    }

    @Test
    void storesInstantsInUtcAndLocalValuesAsWritten() throws SQLException {
        assertThat(text(Timestamp.valueOf("2020-01-31 08:30:00"), null)).isEqualTo("2020-01-30 23:30:00");
        assertThat(text(OffsetDateTime.parse("2020-01-31T08:30:15.5+01:00"), null))
                .isEqualTo("2020-01-31 07:30:15.500");
        assertThat(text(OffsetTime.parse("08:30+09:00"), null)).isEqualTo("23:30:00");
        assertThat(text(LocalDateTime.parse("0020-01-31T08:30:00.00012"), null))
                .isEqualTo("0020-01-31 08:30:00.000120");
        assertThat(text(Date.valueOf("2020-01-31"), null)).isEqualTo("2020-01-31");
        assertThat(text(Time.valueOf("08:30:00"), null)).isEqualTo("08:30:00");
    }

    @Test
    void calendarSelectsTheZoneAndARepeatedHourStaysDistinct() throws SQLException {
        assertThat(text(Timestamp.from(Instant.parse("2020-11-01T05:30:00Z")), NEW_YORK))
                .isEqualTo("2020-11-01 01:30:00-04:00");
        assertThat(text(Timestamp.from(Instant.parse("2020-11-01T06:30:00Z")), NEW_YORK))
                .isEqualTo("2020-11-01 01:30:00");
        assertThat(text(Date.valueOf("2020-01-31"), NEW_YORK)).isEqualTo("2020-01-30");
    }

    @Test
    void readsHandWrittenText() throws SQLException {
        assertThat(read("2020-01-30T23:30Z", Timestamp.class)).hasToString("2020-01-31 08:30:00.0");
        assertThat(read("2020-01-31 08:30:00+09:00", Instant.class)).hasToString("2020-01-30T23:30:00Z");
        assertThat(read("2020-01-31", Timestamp.class)).hasToString("2020-01-31 00:00:00.0");
        assertThat(read("2020-01-30 23:30:00", Date.class)).isEqualTo(Date.valueOf("2020-01-31"));
        assertThat(read("2020-01-30 23:30:00", Time.class)).isEqualTo(Time.valueOf("08:30:00"));
        assertThat(read("2020-01-30 23:30:00", LocalDate.class)).hasToString("2020-01-30");
        assertThat(read("23:30", LocalTime.class)).hasToString("23:30");
        assertThatThrownBy(() -> read("31.01.2020", LocalDate.class)).hasMessageContaining("31.01.2020");
    }

    static Stream<Arguments> valuesThatWouldNotComeBack() {
        return Stream.of(
                Arguments.of(new int[] {1}, "22018"),
                Arguments.of(List.of("a"), "22018"),
                Arguments.of(Double.NaN, "22003"),
                Arguments.of(Float.NaN, "22003"),
                Arguments.of("😀".substring(0, 1), "22021"),
                Arguments.of(new StringReader("😀x".substring(1)), "22021"),
                Arguments.of(LocalDate.of(10_000, 1, 1), "22008"),
                Arguments.of(Instant.MIN, "22008"));
    }

    @ParameterizedTest
    @MethodSource("valuesThatWouldNotComeBack")
    void rejectsValueThatWouldNotComeBack(Object value, String state) {
        assertThatThrownBy(() -> JavaTypes.store(value, UtcDates.FORM, null))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(state));
    }
}
