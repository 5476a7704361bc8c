package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.testing.Full;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a comparison of one of SQLite's date functions with the current time selects the same rows in a tuple, a
 * subquery or a conditional expression as on its own.
 */
@Full
class HibernateComparisonFormsTest {
    /** The forms of a comparison of A with B. OP is an operator, and a prime selects the subquery's table. */
    private static final String FORMS = """
    (A, r.id) OP (B, r.id)
    A OP (select B)
    (select A' from Reading s where s.id = r.id) OP B
    (select A' from Reading s where s.id = r.id) OP (select B)
    A OP all (select B)
    exists (select 1 from Reading s where s.id = r.id and A' OP B)
    A in (B)
    A in ((select B))
    A in (select B)
    A in (select B' from Reading s where s.id = r.id)
    (A, r.id) in ((B, r.id), (B, -1))
    (A, r.id) in (select B, r.id)
    A between (select B) and (select B)
    coalesce(A, A) OP B
    (select max(A') from Reading s where s.id = r.id) OP B
    case when r.id >= 0 then A end OP B
    case r.id when -1 then B else A end OP B
    (coalesce(A, B), r.id) in (select B, r.id)
    nullif(A, B) is null
    case A when B then 1 else 0 end = 1""";

    @Entity(name = "Reading")
    static class Reading {
        @Id
        Integer id;

        LocalDateTime bound;
        LocalDateTime generated;
        LocalDateTime mixed;
        Instant seen;
        LocalDate due;
    }

    private final TimeZone originalZone = TimeZone.getDefault();

    @TempDir
    Path temp;

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(originalZone);
    }

    private SessionFactory factory(String dateClass) {
        Configuration configuration =
                new Configuration().addAnnotatedClass(Reading.class).setProperty("hibernate.hbm2ddl.auto", "update");
        configuration
                .getProperties()
                .put(
                        "hibernate.connection.datasource",
                        new QuorliteDataSource(
                                new PlainSessionSource(temp.resolve("app.db")), Map.of("date_class", dateClass)));
        return configuration.buildSessionFactory();
    }

    /** Stores times around the present, none of them within an hour of it. */
    private static void fill(Session session) {
        for (int id = 0; id < 16; id++) {
            Reading reading = new Reading();
            reading.id = id;
            reading.seen = Instant.now().plusSeconds((4L * id - 30) * 3600);
            reading.bound = LocalDateTime.ofInstant(reading.seen, ZoneId.systemDefault());
            reading.mixed = reading.bound;
            reading.due = reading.bound.toLocalDate();
            session.persist(reading);
        }
        session.flush();
        session.createNativeMutationQuery("update Reading set generated = datetime('now', (4 * id - 30) || ' hours')")
                .executeUpdate();
        session.createNativeMutationQuery("update Reading set mixed = generated where id % 2 = 0")
                .executeUpdate();
    }

    /** Evaluates both conditions in one statement, so that they have the same current time. */
    private static List<Integer> differingRows(Session session, String expected, String actual) {
        return session.createQuery(
                        "select id from Reading r where case when %s then 1 else 0 end <> case when %s then 1 else 0 end"
                                .formatted(expected, actual),
                        Integer.class)
                .getResultList();
    }

    private static List<String> differences(Session session, String left, String right) {
        List<String> differences = new ArrayList<>();
        for (String form : FORMS.lines().toList()) {
            for (String operator : form.contains("OP") ? List.of("=", "<") : List.of("=")) {
                String condition = form.replace("OP", operator)
                        .replace("A'", left.replace("r.", "s."))
                        .replace("B'", right.replace("r.", "s."))
                        .replace("A", left)
                        .replace("B", right);
                List<Integer> rows = differingRows(session, left + operator + right, condition);
                if (!rows.isEmpty()) {
                    differences.add(condition + " -> " + rows);
                }
            }
        }
        return differences;
    }

    /** At any time, the date differs from UTC's in one of the two extreme zones. */
    @ParameterizedTest
    @CsvSource({
        "Etc/GMT+12, integer",
        "Etc/GMT-12, integer",
        "Etc/GMT+12, text",
        "Etc/GMT-12, text",
        "Etc/GMT-12, real",
        "Etc/GMT+12, iso"
    })
    void selectsTheSameRowsInEveryForm(String zone, String dateClass) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try (SessionFactory factory = factory(dateClass)) {
            factory.inTransaction(HibernateComparisonFormsTest::fill);
        }
        List<String> differences = new ArrayList<>();

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            for (String column : List.of("bound", "generated", "mixed", "seen", "due")) {
                Map.of("date", "current_date", "datetime", "current_timestamp").forEach((function, now) -> {
                    String call = "function('%s', r.%s)".formatted(function, column);
                    differences.addAll(differences(session, call, now));
                    differences.addAll(differences(session, now, call));
                });
            }
            // Each branch of a CASE has its own conversion.
            assertThat(
                            differingRows(
                                    session,
                                    "function('date', generated, '+9 days') = current_date or due = current_date",
                                    "case current_date when function('date', generated, '+9 days') then 1 when due then 1 end = 1"))
                    .isEmpty();
            // A date column beside the call becomes text too.
            for (String condition : List.of(
                    "coalesce(function('date', nullif(generated, generated)), due) < current_date",
                    "coalesce(function('date', nullif(bound, bound)), due) < coalesce(nullif(due, due), current_date)",
                    "due between function('date', bound, '-9 days') and (select current_date - 1 day)")) {
                assertThat(differingRows(session, "due < current_date", condition))
                        .as(condition)
                        .isEmpty();
            }
        }

        assertThat(differences).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "Etc/GMT+12, integer",
        "Etc/GMT-12, integer",
        "Etc/GMT+12, text",
        "Etc/GMT-12, text",
        "Etc/GMT+12, real",
        "Etc/GMT-12, real"
    })
    void takesThePresentForToday(String zone, String dateClass) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try (SessionFactory factory = factory(dateClass)) {
            factory.inTransaction(session -> {
                // Midnight may pass after the first row was stored, but the second row is then today's.
                for (int id = 0; id < 2; id++) {
                    Reading reading = new Reading();
                    reading.id = id;
                    reading.seen = Instant.now().plusSeconds(id * 600L);
                    reading.bound = LocalDateTime.ofInstant(reading.seen, ZoneId.systemDefault());
                    session.persist(reading);
                }
                for (String column : List.of("bound", "seen")) {
                    assertThat(session.createQuery(
                                            "select id from Reading where function('date', %s) = current_date"
                                                    .formatted(column),
                                            Integer.class)
                                    .getResultList())
                            .as(column)
                            .isNotEmpty();
                }
            });
        }
    }
}
