package io.quorlite.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.internal.DriverOptions;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Calendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteConfig;

class UrlOptionsTest {
    @TempDir
    Path temp;

    private Connection connect(String options) throws SQLException {
        return QuorliteDataSource.forUrl("jdbc:quorlite:embedded:test/app?folder="
                        + URLEncoder.encode(temp.toString(), UTF_8) + "&" + options)
                .getConnection();
    }

    @Test
    void driverConsumesEveryOptionOfSqliteJdbc() {
        Map<String, String> options = new HashMap<>();
        for (SQLiteConfig.Pragma option : SQLiteConfig.Pragma.values()) {
            options.put(option.getPragmaName(), "");
        }
        new SQLiteConfig().toProperties().forEach((name, value) -> options.put(name.toString(), value.toString()));

        assertThat(DriverOptions.extract(options)).isEqualTo(DriverOptions.of(Map.of("date_class", "integer")));
        assertThat(options).containsOnlyKeys("password", "create");
    }

    @ParameterizedTest
    @CsvSource({"foreign_keys, off, 0", "foreign_keys, TRUE, 1", "recursive_triggers, true, 1", "user_version, -7, -7"})
    void optionSetsItsPragma(String name, String value, int expected) throws SQLException {
        try (Connection connection = connect(name + "=" + value);
                ResultSet row = connection.createStatement().executeQuery("PRAGMA " + name)) {
            assertThat(row.next()).isTrue();
            assertThat(row.getInt(1)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"open_mode=1", "mode=ro"})
    void opensReadOnly(String option) throws SQLException {
        try (Connection connection = connect(option + "&transaction_mode=EXCLUSIVE")) {
            assertThat(connection.isReadOnly()).isTrue();
            assertThat(connection.getClientInfo("transactionMode")).isEqualTo("immediate");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "foreign_keys=of",
                "date_class=blob",
                "date_string_format=qq",
                "user_version=1;VACUUM",
                "mode=memory"
            })
    void rejectsInvalidValue(String option) {
        assertThatThrownBy(() -> connect(option))
                .hasMessageStartingWith(option.substring(0, option.indexOf('=')) + " must be ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "date_class=integer",
                "date_precision=seconds",
                "date_class=real",
                "date_class=TEXT",
                "date_class=text&date_string_format=dd.MM.yyyy HH:mm:ss"
            })
    void storesDatesLikeSqliteJdbcAndReadsThemBack(String options) throws SQLException {
        Calendar tokyo = Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo"));
        try (Connection connection = connect(options);
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:?" + options)) {
            for (String instant : List.of("2024-02-29T23:04:05Z", "1969-07-20T12:00:00Z")) {
                Timestamp time = Timestamp.from(Instant.parse(instant));
                ResultSet row = stored(connection, time, tokyo);

                assertThat(row.getObject(1))
                        .isEqualTo(stored(plain, time, tokyo).getObject(1));
                assertThat(row.getTimestamp(1, tokyo)).isEqualTo(time);
                assertThat(stored(connection, time, Calendar.getInstance()).getObject(1, Instant.class))
                        .isEqualTo(time.toInstant());
            }
        }
    }

    private static ResultSet stored(Connection connection, Timestamp time, Calendar calendar) throws SQLException {
        connection.createStatement().execute("CREATE TABLE IF NOT EXISTS t(at DATETIME)");
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?)")) {
            insert.setTimestamp(1, time, calendar);
            insert.execute();
        }
        ResultSet row = connection.createStatement().executeQuery("SELECT at FROM t ORDER BY rowid DESC LIMIT 1");
        assertThat(row.next()).isTrue();
        return row;
    }
}
