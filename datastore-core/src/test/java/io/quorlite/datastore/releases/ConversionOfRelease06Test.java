package io.quorlite.datastore.releases;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.TestSqlClient.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.DateConversion;
import io.quorlite.jdbc.DateReport;
import io.quorlite.testing.Full;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each database of {@code golden/v6/dates.zip} converts, and its dates then read as they were written. */
@Full
@Timeout(120)
class ConversionOfRelease06Test {
    private static final List<String> TABLES = List.of("dates", "entities", "mixed");

    @TempDir
    Path undo;

    @Test
    void everyValueReadsAsWrittenAfterTheConversion(@TempDir Path directory) throws Exception {
        try (MemberStore store = DatesOfRelease06Test.open(directory)) {
            assertThatThrownBy(() -> convert(store, "millis-tokyo")).hasMessageContaining("upgrade finalize");
            assertThat(undo).isEmptyDirectory();
            get(store.finalizeUpgrade());

            assertThat(store.databases().names()).hasSize(12);
            for (String database : store.databases().names()) {
                assertThat(convert(store, database).changes()).isPositive();
                assertThat(convert(store, database).committed()).isFalse();
                try (Connection connection =
                        store.databases().dataSource(database).getConnection()) {
                    for (String table : TABLES) {
                        assertReadsAsWritten(connection, database, table);
                    }
                }
            }
        }
    }

    private DateReport convert(MemberStore store, String database) throws Exception {
        Map<String, String> options = DatesOfRelease06Test.options(store, database);
        String zone =
                (String) values(store, database, "SELECT zone FROM writer").get(0);
        boolean iso = database.startsWith("iso");
        // The class iso wrote the current time like any other value. The others left it to SQLite.
        String writersText = iso ? ":local-text" : ":mixed-text";
        List<String> columns = new ArrayList<>();
        for (String table : TABLES) {
            columns.addAll(List.of(
                    table + ".sql_timestamp=instant:later" + writersText,
                    table + ".sql_date=date",
                    table + ".sql_time=time:local-text",
                    table + ".instant=instant:utc-text",
                    table + ".offset_date_time=instant:utc-text",
                    table + ".local_date_time=local-datetime" + writersText,
                    table + ".local_date=date"));
            for (String column : DatesOfRelease06Test.TYPES.keySet()) {
                columns.addAll(List.of(table + "." + column + "_iso=keep", table + "." + column + "_read=keep"));
            }
        }
        for (String column : List.of(
                "written", "in_text", "in_decimal", "in_real", "in_text_read", "in_decimal_read", "in_real_read")) {
            columns.add("decimals." + column + "=keep"); // one amount could be milliseconds
        }
        return new DateConversion(options, ZoneId.of(zone), columns)
                .convert(
                        store.databases().dataSource(database),
                        undo,
                        file -> store.databases().export(database, file));
    }

    private static void assertReadsAsWritten(Connection connection, String database, String table) throws Exception {
        int count = 0;
        try (ResultSet row = connection.createStatement().executeQuery("SELECT * FROM " + table)) {
            for (; row.next(); count++) {
                String name = row.getString("name");
                for (Map.Entry<String, Class<?>> type : DatesOfRelease06Test.TYPES.entrySet()) {
                    String column = type.getKey();
                    // Release 0.6 lost these two values when it stored them; see the fixture's README.
                    boolean lost = (name.equals("gap") && column.equals("local_date_time"))
                            || (name.equals("overlap-earlier") && column.equals("sql_timestamp"));
                    assertThat(DatesOfRelease06Test.iso(row.getObject(column, type.getValue())))
                            .as("%s.%s of %s in %s", table, column, name, database)
                            .isEqualTo(row.getString(column + (lost ? "_read" : "_iso")));
                }
            }
        }
        assertThat(count).isGreaterThanOrEqualTo(8);
    }
}
