package io.quorlite.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.QuorliteNode;
import io.quorlite.testing.Directories;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

@Full
@Timeout(120)
class StartupConversionTest {
    private static final String CLASS = "convert-dates.date-class=integer";
    private static final String ZONE = "convert-dates.zone=America/New_York";
    private static final String COLUMN = "convert-dates.columns[0]=orders.placed=instant:local-text";

    private final List<Integer> ports = FreePorts.draw(2);

    @TempDir
    Path folder;

    /** Whether the upgrade was finalized after the last successful start. */
    private boolean finalized;

    StartupConversionTest() throws IOException {}

    /** Gives the application a directory of release 0.6, whose upgrade is not finalized. */
    private void installRelease06() throws IOException {
        Path fixture = Path.of("../../quorlite-node/src/test/resources/io/quorlite/node/embedded-0.6.zip");
        Directories.unzip(Files.newInputStream(fixture), folder);
    }

    /** Starts the application with properties below {@code quorlite}, and returns the value that its SQL selects. */
    private String startAndRun(String script, String... properties) throws SQLException {
        Map<String, Object> all = new HashMap<>(Map.of(
                "quorlite.directory",
                folder.toString(),
                "quorlite.name",
                "n1",
                "quorlite.database",
                "shop",
                "quorlite.init",
                "true",
                "quorlite.settings.listen.peer",
                "127.0.0.1:" + ports.get(0),
                "quorlite.settings.listen.admin",
                "127.0.0.1:" + ports.get(1)));
        for (String property : properties) {
            String[] parts = property.split("=", 2);
            all.put(property.startsWith("spring.") ? parts[0] : "quorlite." + parts[0], parts[1]);
        }
        try (var context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", all));
            context.register(QuorliteAutoConfiguration.class);
            context.refresh();
            finalized = context.getBean(QuorliteNode.class).store().version().isAtLeast(0, 7);
            try (Connection sql = context.getBean(DataSource.class).getConnection()) {
                sql.createStatement().execute(script);
                ResultSet row = sql.createStatement().executeQuery("SELECT group_concat(placed) FROM orders");
                return row.next() ? row.getString(1) : "";
            }
        }
    }

    @Test
    void failsWithPreviewUntilColumnsAreConfirmedAndThenConvertsOnce() throws Exception {
        String oldClass = "options.date_class=integer";
        startAndRun(
                "CREATE TABLE orders(placed); INSERT INTO orders VALUES (1580531415500), ('2020-01-31T10:00')",
                oldClass);

        assertThatThrownBy(() -> startAndRun("SELECT 1", CLASS, ZONE, COLUMN, oldClass))
                .hasMessageContaining("move its value to quorlite.convert-dates.date-class");
        assertThatThrownBy(() -> startAndRun("SELECT 1", CLASS, ZONE))
                .hasMessageContainingAll(
                        "as local-datetime: '2020-01-31 23:30:15.500'",
                        "quorlite.convert-dates.columns[0]=orders.placed=MEANING");

        String converted = "2020-02-01 04:30:15.500,2020-01-31 15:00:00";
        assertThat(startAndRun("SELECT 1", CLASS, ZONE, COLUMN)).isEqualTo(converted);
        assertThat(folder).isDirectoryRecursivelyContaining("glob:**/undo-dates-*/shop.db");
        assertThat(startAndRun("SELECT 1", CLASS, ZONE, "convert-dates.columns[0]=dropped.since=date"))
                .isEqualTo(converted);
    }

    @Test
    void keepsTheWayBackIfTheConversionWouldFail() throws Exception {
        installRelease06();
        String oldClass = "options.date_class=integer";
        startAndRun(
                "CREATE TABLE orders(placed CHECK (typeof(placed) = 'integer')); INSERT INTO orders VALUES (1580531415500)",
                oldClass);
        assertThatThrownBy(() -> startAndRun("SELECT 1", CLASS, ZONE, COLUMN))
                .hasMessageContaining("a constraint rejects dates as text");
        startAndRun("DROP TABLE orders; CREATE TABLE orders AS SELECT 1580531415500 AS placed", oldClass);
        assertThat(finalized).isFalse();

        String missing = "convert-dates.undo-directory=" + folder.resolve("missing");
        assertThatThrownBy(() -> startAndRun("SELECT 1", CLASS, ZONE, COLUMN, missing))
                .hasMessageContaining("cannot save the undo copy");
        String ofPool = "spring.datasource.hikari.data-source-properties.date_class";
        assertThatThrownBy(() -> startAndRun("SELECT 1", CLASS, ZONE, COLUMN, ofPool + "=iso"))
                .hasMessageContaining("rejects the option " + ofPool);
        assertThat(startAndRun("SELECT 1", oldClass)).isEqualTo("1580531415500");
        assertThat(finalized).isFalse();

        assertThat(startAndRun("SELECT 1", CLASS, ZONE, COLUMN)).isEqualTo("2020-02-01 04:30:15.500");
        assertThat(finalized).isTrue();
    }

    @Test
    void finalizesForDatabaseWithoutRowsOnlyIfThatIsConfirmed() throws Exception {
        installRelease06();
        assertThatThrownBy(() -> startAndRun("CREATE TABLE orders(placed)", CLASS, ZONE, COLUMN))
                .hasMessageContainingAll("shop has no rows", "quorlite.convert-dates.allow-empty=true");
        startAndRun(
                "CREATE TABLE orders(placed)"); // an application without tables starts before the upgrade is finalized
        assertThat(finalized).isFalse();

        startAndRun(
                "SELECT 1", CLASS, ZONE, "convert-dates.columns[0]=other.at=date", "convert-dates.allow-empty=true");
        assertThat(finalized).isTrue();
    }

    @Test
    void ignoresPropertiesInNewDatabase() throws Exception {
        assertThat(startAndRun("CREATE TABLE orders AS SELECT 1 AS placed", CLASS, ZONE, COLUMN))
                .isEqualTo("1");
    }
}
