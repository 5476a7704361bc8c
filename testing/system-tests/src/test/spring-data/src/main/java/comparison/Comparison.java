package comparison;

import io.quorlite.testkit.sql.orm.values.ValueProperty;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.boot.jdbc.test.autoconfigure.JdbcTest;
import org.springframework.test.context.TestContextManager;

/**
 * Prints each result in which Quorlite differs from H2. The arguments are a node's JDBC URL without the database, and
 * the seeds of {@link ValueProperty}.
 */
@SpringBootApplication
public class Comparison {

    public static void main(String[] arguments) throws IOException, IllegalAccessException {
        Map<String, String> expected = observe("--quorlite.enabled=false");
        expected.forEach((name, result) -> {
            if (result.startsWith("error") && !name.startsWith("[")
                    || name.startsWith("rejects") && !result.endsWith("Exception")) {
                System.out.println("DIFFERENT from the test's intent: " + name + ": " + result);
            }
        });
        compare("embedded", expected, observe("--quorlite.temporary=true"));
        compare(
                "embedded with a JDBC time zone",
                expected,
                observe("--quorlite.temporary=true", "--spring.jpa.properties.hibernate.jdbc.time_zone=Asia/Tokyo"));
        String url = arguments[0] + "d" + System.currentTimeMillis() + "?connectTimeout=60&create=true";
        String[] remote = {
            "--quorlite.enabled=false",
            "--spring.datasource.url=" + url + "&transactionMode=immediate",
            "--spring.datasource.driver-class-name=io.quorlite.jdbc.QuorliteDriver"
        };
        compare("remote", expected, observe(remote));
        for (String seed : List.of(arguments).subList(1, arguments.length)) {
            checkValues(Long.parseLong(seed), "--quorlite.temporary=true");
            checkValues(Long.parseLong(seed), remote);
        }
        for (Class<?> test : List.of(Slice.class, UnreplacedSlice.class)) {
            var beans = new TestContextManager(test).getTestContext().getApplicationContext();
            System.out.println(test.getSimpleName() + " uses "
                    + beans.getBean(DataSource.class).getClass().getSimpleName());
        }
        System.out.println("compared " + expected.size() + " results");
    }

    private static void checkValues(long seed, String... properties) throws IllegalAccessException {
        try (var beans = SpringApplication.run(Comparison.class, properties)) {
            ValueProperty.check(beans.getBean(DataSource.class), seed)
                    .forEach(violation -> System.out.println("DIFFERENT " + violation));
        }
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
