package io.quorlite.datastore.releases;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.TestSqlClient.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.testing.Full;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Date;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The dates and decimals that release 0.6 stored read as they did in that release, if the connection has the writer's
 * {@code date_class} and time zone. {@code golden/v6/README.md} describes the fixture.
 */
@Full
@Timeout(60)
class DatesOfRelease06Test {
    static final Map<String, Class<?>> TYPES = Map.of(
            "sql_timestamp", Timestamp.class,
            "sql_date", Date.class,
            "sql_time", Time.class,
            "instant", Instant.class,
            "offset_date_time", OffsetDateTime.class,
            "local_date_time", LocalDateTime.class,
            "local_date", LocalDate.class);

    @ParameterizedTest(name = "finalized: {0}")
    @ValueSource(booleans = {false, true})
    void valuesReadAsBeforeWithTheWritersOptions(boolean finalized, @TempDir Path directory) throws Exception {
        TimeZone original = TimeZone.getDefault();
        try (MemberStore store = open(directory)) {
            get(store.checkLinearizable());
            if (finalized) {
                get(store.finalizeUpgrade());
            }
            assertThat(store.databases().names()).hasSize(12);
            for (String database : store.databases().names()) {
                TimeZone.setDefault(TimeZone.getTimeZone(writer(store, database, "zone")));
                try (Connection connection = connect(store, database)) {
                    assertDates(connection, database);
                    assertDecimals(connection, database);
                }
            }
            assertThat(values(store, "millis-tokyo", "SELECT DISTINCT typeof(instant) FROM mixed"))
                    .containsExactlyInAnyOrder("integer", "text", "null");
        } finally {
            TimeZone.setDefault(original);
        }
    }

    static MemberStore open(Path directory) throws Exception {
        Fixtures.unzip("v6/dates.zip", directory);
        return MemberStore.open(DatastoreConfig.builder(directory)
                .name("n1")
                .clusterToken("golden")
                .build());
    }

    private static Connection connect(MemberStore store, String database) throws Exception {
        return new QuorliteDataSource(store.databases().source(database), options(store, database)).getConnection();
    }

    static Map<String, String> options(MemberStore store, String database) throws Exception {
        Map<String, String> options = new HashMap<>();
        for (String option : writer(store, database, "options").split("&", -1)) {
            String[] nameAndValue = option.split("=", 2);
            options.put(nameAndValue[0], nameAndValue[1]);
        }
        return options;
    }

    private static String writer(MemberStore store, String database, String column) throws Exception {
        return (String)
                values(store, database, "SELECT " + column + " FROM writer").get(0);
    }

    private static void assertDates(Connection connection, String database) throws SQLException {
        int count = 0;
        try (ResultSet row = connection.createStatement().executeQuery("SELECT * FROM dates")) {
            for (; row.next(); count++) {
                for (Map.Entry<String, Class<?>> column : TYPES.entrySet()) {
                    assertThat(iso(row.getObject(column.getKey(), column.getValue())))
                            .as("%s of %s in %s", column.getKey(), row.getString("name"), database)
                            .isEqualTo(row.getString(column.getKey() + "_read"));
                }
            }
        }
        assertThat(count).isEqualTo(8);
    }

    private static void assertDecimals(Connection connection, String database) throws SQLException {
        int count = 0;
        String query = "SELECT * FROM decimals WHERE written IS NOT NULL";
        try (ResultSet row = connection.createStatement().executeQuery(query)) {
            for (; row.next(); count++) {
                for (String column : List.of("in_text", "in_decimal", "in_real")) {
                    assertThat(row.getBigDecimal(column))
                            .as("%s of %s in %s", column, row.getString("written"), database)
                            .isEqualByComparingTo(row.getString(column + "_read"));
                }
                assertThat(row.getBigDecimal("in_text")).hasToString(row.getString("written"));
            }
        }
        assertThat(count).isEqualTo(7);
    }

    static @Nullable String iso(@Nullable Object value) {
        if (value instanceof Timestamp timestamp) {
            return timestamp.toInstant().toString();
        }
        if (value instanceof OffsetDateTime moment) {
            return moment.toInstant().toString();
        }
        if (value instanceof Date date) {
            return date.toLocalDate().toString();
        }
        return value instanceof Time time ? time.toLocalTime().toString() : Objects.toString(value, null);
    }
}
