package io.quorlite.testkit.sql.orm.values;

import io.quorlite.testkit.sql.orm.values.Sample.Row;
import io.quorlite.testkit.sql.orm.values.SampleStore.Jpa;
import io.quorlite.testkit.sql.orm.values.SampleStore.SpringDataJdbc;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TimeZone;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Checks that a value written in one zone comes back equal in another, or that the write fails, and that comparisons,
 * sorting and grouping agree with H2. This package uses no test library, because {@code .ci/build-spring-example}
 * copies it into the application that runs on each version of Spring Boot.
 */
public final class ValueProperty {
    /** Names the zone, because H2 keeps the one that the JVM had when H2 was loaded. */
    private static final String H2_URL = "jdbc:h2:mem:samples;DB_CLOSE_DELAY=-1;TIME ZONE=UTC";

    private static final List<String> ZONES =
            List.of("America/New_York", "Asia/Tokyo", "America/Sao_Paulo", "Pacific/Apia", "UTC");
    private static final List<String> AFFINITIES = List.of("TEXT", "NUMERIC", "INTEGER", "REAL", "BLOB");

    private final DataSource database;
    private final long seed;
    private final String writerZone;
    private final String readerZone;
    private final List<String> violations = new ArrayList<>();

    private ValueProperty(DataSource database, long seed) {
        this.database = database;
        this.seed = seed;
        int zone = Math.floorMod(seed - 1, ZONES.size());
        writerZone = ZONES.get(zone);
        readerZone = ZONES.get((zone + 1 + new Random(seed).nextInt(ZONES.size() - 1)) % ZONES.size());
    }

    /** Returns the violations for one seed. Replaces the table {@code sample}, and changes the JVM's zone meanwhile. */
    public static List<String> check(DataSource database, long seed) throws IllegalAccessException {
        TimeZone original = TimeZone.getDefault();
        ValueProperty property = new ValueProperty(database, seed);
        try (Jpa jpa = Jpa.open(database, "create");
                SampleStore jdbc = SpringDataJdbc.open(database)) {
            property.compareWithH2(jpa);
            // Spring Data JDBC stores an enum by name, which the check of Hibernate's table rejects.
            property.createTable("");
            property.compareWithH2(jdbc);
            for (String affinity : AFFINITIES) {
                for (SampleStore store : List.of(jpa, jdbc)) {
                    property.createTable(affinity);
                    property.writeAndRead(store, affinity);
                }
            }
        } finally {
            TimeZone.setDefault(original);
        }
        return property.violations;
    }

    private void createTable(String type) {
        JdbcTemplate sql = new JdbcTemplate(database);
        sql.execute("DROP TABLE sample");
        sql.execute(Sample.attributes().stream()
                .map(attribute -> attribute.getName() + " " + type)
                .collect(Collectors.joining(", ", "CREATE TABLE sample(id INTEGER PRIMARY KEY, ", ")")));
    }

    private List<Row> rowsIn(String zone) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        return Sample.rows(seed);
    }

    /** Returns the IDs of the rows that the database has accepted. */
    private Set<Integer> writeAndRead(SampleStore store, String affinity) throws IllegalAccessException {
        Set<Integer> written = new HashSet<>();
        for (Row row : rowsIn(writerZone)) {
            try {
                store.insert(row.entity());
                written.add(row.id());
            } catch (RuntimeException e) {
                if (!isTooPrecise(row.value(), e)) {
                    report(store, affinity, row, "was rejected: " + NestedExceptionUtils.getMostSpecificCause(e));
                }
            }
        }
        for (Row row : rowsIn(readerZone)) {
            try {
                String read = written.contains(row.id())
                        ? Sample.show(row.attribute().get(store.find(row.id())))
                        : Sample.show(row.value());
                if (!read.equals(Sample.show(row.value()))) {
                    report(store, affinity, row, "came back as " + read);
                }
            } catch (RuntimeException e) {
                report(store, affinity, row, "is unreadable: " + NestedExceptionUtils.getMostSpecificCause(e));
            }
        }
        return written;
    }

    /** Returns whether a write has failed for the only permitted reason. */
    private static boolean isTooPrecise(Object value, RuntimeException failure) {
        return value instanceof Number
                && new BigDecimal(value.toString()).precision() > 15
                && Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(cause -> cause instanceof SQLException sql && "22003".equals(sql.getSQLState()));
    }

    private void compareWithH2(SampleStore store) throws IllegalAccessException {
        Set<Integer> written = writeAndRead(store, "default");
        Map<String, List<Integer>> actual = query(store, rowsIn(readerZone), written);
        List<Row> rows = rowsIn("UTC"); // in other zones, Hibernate moves a local time out of a gap on H2
        try (Jpa h2 = Jpa.open(new DriverManagerDataSource(H2_URL), "create-drop")) {
            for (Row row : rows) {
                if (written.contains(row.id())) {
                    h2.insert(row.entity());
                }
            }
            Map<String, List<Integer>> expected = query(h2, rows, written);
            actual.forEach((query, ids) -> {
                if (!ids.equals(expected.get(query))) {
                    violations.add(context(store) + query + " gives " + ids + ", but H2 gives " + expected.get(query));
                }
            });
        }
    }

    private static Map<String, List<Integer>> query(SampleStore store, List<Row> rows, Set<Integer> written) {
        Map<String, List<Integer>> results = new LinkedHashMap<>();
        for (Row row : rows.stream().filter(row -> written.contains(row.id())).toList()) {
            String name = row.attribute().getName();
            results.put(name + " = " + Sample.show(row.value()), store.equalTo(name, row.value()));
            // The frameworks store an enum differently, and neither orders byte arrays.
            if (row.value() instanceof Comparable && !(row.value() instanceof Enum)) {
                results.put(name + " < " + Sample.show(row.value()), store.lessThan(name, row.value()));
                results.computeIfAbsent("order by " + name, key -> store.sortedBy(name));
            }
            if (store instanceof Jpa jpa) {
                results.computeIfAbsent("group by " + name, key -> jpa.groupedBy(name));
            }
        }
        for (String pattern : List.of("a%", "A%", "b%", "_", "é%", "%\\%", "%'_", "*")) {
            results.put("like " + pattern, store.like(pattern, false));
            results.put("like, ignoring case, " + pattern, store.like(pattern, true));
        }
        return results;
    }

    private void report(SampleStore store, String affinity, Row row, String outcome) {
        violations.add(context(store)
                + "%s %s in a %s column %s"
                        .formatted(row.attribute().getName(), Sample.show(row.value()), affinity, outcome));
    }

    private String context(SampleStore store) {
        return "seed %d, %s, from %s to %s: ".formatted(seed, store.getClass().getSimpleName(), writerZone, readerZone);
    }
}
