package comparison;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.JDBCType;
import java.sql.SQLException;
import java.util.Calendar;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.boot.jdbc.test.autoconfigure.JdbcTest;
import org.springframework.test.context.TestContextManager;

/**
 * Prints each result in which Quorlite differs from H2. The arguments are a node's JDBC URL without the database, and
 * the manual's statement for text dates.
 */
@SpringBootApplication
public class Comparison {

    public static void main(String[] arguments) throws IOException, SQLException {
        Map<String, String> expected = observe("--quorlite.enabled=false");
        expected.forEach((name, result) -> {
            if (result.startsWith("error") && !name.startsWith("[")
                    || name.startsWith("rejects") && !result.endsWith("Exception")) {
                System.out.println("DIFFERENT from the test's intent: " + name + ": " + result);
            }
        });
        for (String option : List.of(
                "date_class=iso",
                "date_class=integer",
                "date_class=real",
                "date_class=text",
                "date_precision=seconds")) {
            compare(
                    "embedded " + option,
                    expected,
                    observe("--quorlite.temporary=true", "--quorlite.options." + option));
        }
        String url = arguments[0] + "d" + System.currentTimeMillis();
        compare("remote iso", expected, observe(remote(url + "iso", "iso", "update")));
        compare("remote integer", expected, observe(remote(url, "integer", "update")));
        convert(url, arguments[1], expected);
        for (Class<?> test : List.of(Slice.class, UnreplacedSlice.class)) {
            var beans = new TestContextManager(test).getTestContext().getApplicationContext();
            System.out.println(test.getSimpleName() + " uses "
                    + beans.getBean(DataSource.class).getClass().getSimpleName());
        }
        System.out.println("compared " + expected.size() + " results");
    }

    /** Converts the integer dates, and reads them in another zone. */
    private static void convert(String url, String script, Map<String, String> expected)
            throws IOException, SQLException {
        try (Connection iso = DriverManager.getConnection(url + "?connectTimeout=60&date_class=iso")) {
            iso.createStatement().execute("UPDATE item SET starts = datetime(starts / 1000, 'unixepoch') WHERE id = 1");
            for (String column : List.of("starts", "touched", "touched_here")) {
                iso.createStatement().execute(script.replace("created", column));
            }
            Calendar local = Calendar.getInstance();
            Calendar utc = Calendar.getInstance(TimeZone.getTimeZone("UTC"));
            DateConversion.convert(iso, "item", "born", JDBCType.DATE, local);
            DateConversion.convert(iso, "item", "opens", JDBCType.TIME, local);
            DateConversion.convert(iso, "item", "shifted_time", JDBCType.TIME, local);
            for (String column : List.of("expires", "touched", "shifted", "zoned")) {
                DateConversion.convert(iso, "item", column, JDBCType.TIMESTAMP, utc);
            }
            for (String column : List.of("starts", "touched_here", "legacy", "calendar")) {
                DateConversion.convert(iso, "item", column, JDBCType.TIMESTAMP, local);
            }
        }
        TimeZone.setDefault(TimeZone.getTimeZone("Pacific/Honolulu"));
        try (var beans = SpringApplication.run(Comparison.class, remote(url, "iso", "validate"))) {
            for (String name : List.of(
                    "born",
                    "opens",
                    "starts",
                    "expires",
                    "zoned",
                    "shiftedTime",
                    "legacy",
                    "where born = :date",
                    "where opens = {t '23:30:15'}",
                    "where starts = born")) {
                compare("converted", expected, Map.of(name, Observations.show(new Observations(beans).query(name))));
            }
        }
    }

    private static String[] remote(String url, String dateClass, String schema) {
        return new String[] {
            "--quorlite.temporary=true",
            "--spring.jpa.hibernate.ddl-auto=" + schema,
            "--spring.datasource.url=" + url + "?create=true&connectTimeout=60&transactionMode=immediate&date_class=" + dateClass,
            "--spring.datasource.driver-class-name=io.quorlite.jdbc.QuorliteDriver"
        };
    }

    private static Map<String, String> observe(String... properties) throws IOException {
        try (var beans = SpringApplication.run(Comparison.class, properties)) {
            return new Observations(beans).collect();
        }
    }

    private static void compare(String variant, Map<String, String> expected, Map<String, String> actual)
            throws IOException {
        if (actual.keySet().stream()
                .anyMatch(name -> name.matches(".*(local |current_)(date|time)\\b.*")
                        && !actual.get(name).equals(expected.get(name)))) {
            actual.entrySet().removeAll(expected.entrySet());
            expected.putAll(observe("--quorlite.enabled=false")); // midnight may have passed
        }
        actual.forEach((name, result) -> {
            if (!result.equals(expected.get(name))) {
                System.out.println((name.startsWith("[") ? "LISTED " : "DIFFERENT ") + name + " (" + variant + "): "
                        + result + "; H2: " + expected.get(name).replace('\n', ' '));
            }
        });
    }
}

@DataJpaTest
class Slice {}

@JdbcTest(properties = {"spring.test.database.replace=none", "quorlite.temporary=true"})
class UnreplacedSlice {}
