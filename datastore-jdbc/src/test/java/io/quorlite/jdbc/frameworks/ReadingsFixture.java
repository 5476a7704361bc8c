package io.quorlite.jdbc.frameworks;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.PlainSessionSource;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.Arguments;

/** A table with dates in each stored form, for the tests of SQLite's date functions in JPQL. */
abstract class ReadingsFixture {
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

    SessionFactory factory(String dateClass) {
        return configuration(dateClass).buildSessionFactory();
    }

    Configuration configuration(String dateClass) {
        Configuration configuration =
                new Configuration().addAnnotatedClass(Reading.class).setProperty("hibernate.hbm2ddl.auto", "update");
        configuration
                .getProperties()
                .put(
                        "hibernate.connection.datasource",
                        new QuorliteDataSource(
                                new PlainSessionSource(temp.resolve("app.db")),
                                Map.of(dateClass.equals("seconds") ? "date_precision" : "date_class", dateClass)));
        return configuration;
    }

    /** Sets the JVM's zone and fills the database. A later factory samples the stored forms at its start. */
    void createDatabase(String zone, String dateClass) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try (SessionFactory factory = factory(dateClass)) {
            factory.inTransaction(ReadingsFixture::fill);
        }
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
    static List<Integer> differingRows(Session session, String expected, String actual) {
        return session.createQuery(
                        "select id from Reading r where case when %s then 1 else 0 end <> case when %s then 1 else 0 end"
                                .formatted(expected, actual),
                        Integer.class)
                .getResultList();
    }

    /** At any time, the date differs from UTC's in one of the two extreme zones. */
    static Stream<Arguments> settings() {
        return Stream.of("Etc/GMT+12", "Etc/GMT-12")
                .flatMap(zone -> Stream.of("integer", "text", "real", "iso").map(form -> Arguments.of(zone, form)));
    }

    static List<Integer> idsOf(Session session, String condition, String parameter, Object value) {
        return session.createQuery("select id from Reading where " + condition + " order by id", Integer.class)
                .setParameter(parameter, value)
                .getResultList();
    }
}
