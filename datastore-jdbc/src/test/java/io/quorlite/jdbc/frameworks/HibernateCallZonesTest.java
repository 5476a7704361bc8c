package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.quorlite.testing.Full;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.TimeZone;
import java.util.logging.Logger;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.query.Query;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the time zone in which SQLite's date functions compute, and that the dialect reports an unexpected one. */
@Full
class HibernateCallZonesTest extends ReadingsFixture {
    @ParameterizedTest
    @MethodSource("settings")
    void computesWithACallInTheZoneOfItsArgument(String zone, String dateClass) {
        createDatabase(zone, dateClass);

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            for (String call : List.of("Instant, seen", "LocalDateTime, bound", "LocalDateTime, generated")) {
                String column = call.replaceAll(".* ", "");
                for (String form : List.of("%s + 8 hour < current_timestamp", "(current_timestamp - %s) by hour > 8")) {
                    if (dateClass.equals("real") && column.equals("bound") && form.startsWith("%s")) {
                        continue; // the dialect warns that SQLite reads a Julian day in UTC
                    }
                    String condition = form.formatted("function('datetime' as " + call + ")");
                    assertThat(differingRows(session, form.formatted(column), condition))
                            .as(condition)
                            .isEmpty();
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("settings")
    void computesWithALocalizedCallInTheJvmsZone(String zone, String dateClass) {
        createDatabase(zone, dateClass);
        // SQLite takes its local zone from the process, so the call's result is compared with itself.
        String call = "function('datetime' as LocalDateTime, generated, 'localtime')";

        try (SessionFactory factory = configuration(dateClass)
                        .setProperty("hibernate.jdbc.time_zone", "UTC")
                        .buildSessionFactory();
                Session session = factory.openSession()) {
            List<Object[]> rows = session.createQuery(
                            "select function('datetime', generated, 'localtime'), (current_timestamp - %1$s) by minute, hour(%1$s) from Reading"
                                    .formatted(call),
                            Object[].class)
                    .getResultList();
            assertThat(rows).hasSize(16).allSatisfy(row -> {
                LocalDateTime text = LocalDateTime.parse(row[0].toString().replace(' ', 'T'));
                long minutes = Duration.between(text, LocalDateTime.now(ZoneId.of(zone)))
                        .toMinutes();
                assertThat((Long) row[1]).isBetween(minutes - 30, minutes + 30);
                assertThat(row[2]).isEqualTo(text.getHour());
            });
        }
    }

    @Test
    void readsACallsLocalTextInTheJvmsZone() {
        createDatabase("Asia/Tokyo", "integer");

        try (SessionFactory factory = configuration("integer")
                        .setProperty("hibernate.jdbc.time_zone", "UTC")
                        .buildSessionFactory();
                Session session = factory.openSession()) {
            assertThat(differingRows(
                            session, "id >= 0", "hour(function('datetime' as LocalDateTime, bound)) = hour(bound)"))
                    .isEmpty();
        }
    }

    @Test
    void keepsEpochAfterACallHasAssignedTheDriversForm() {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        String epoch = "select extract(epoch from bound) from Reading";

        try (SessionFactory factory = factory("text")) {
            factory.inTransaction(session -> {
                Reading reading = new Reading();
                reading.id = 0;
                reading.bound = LocalDateTime.of(2020, 1, 31, 12, 0);
                session.persist(reading);
                Long before = session.createQuery(epoch, Long.class).getSingleResult();
                session.createMutationQuery(
                                "update Reading set bound = function('strftime' as LocalDateTime, '%Y-%m-%d %H:%M:%f', bound)")
                        .executeUpdate();
                assertThat(session.createQuery(epoch, Long.class).getSingleResult())
                        .isEqualTo(before);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Etc/GMT+12", "Etc/GMT-12"})
    void readsSecondsWithAndWithoutTheModifier(String zone) {
        createDatabase(zone, "seconds");

        try (SessionFactory factory = factory("seconds");
                Session session = factory.openSession()) {
            for (String modifier : List.of("+0 days", "unixepoch")) {
                assertThat(idsOf(session, "function('datetime', seen, :m) = function('datetime', seen)", "m", modifier))
                        .hasSize(16);
            }
            assertThat(differingRows(session, "id >= 0", "function('date', due) = due"))
                    .isEmpty();
            assertThat(differingRows(
                            session, "id >= 0", "function('datetime', seen) = function('datetime', seen, 'unixepoch')"))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Etc/GMT+12", "Etc/GMT-12", "UTC"})
    void rejectsACurrentTimeThatMayBeLocalOrInUtc(String zone) {
        createDatabase(zone, "iso");

        try (SessionFactory factory = factory("iso");
                Session session = factory.openSession()) {
            for (String condition : List.of(
                    "case when id < 8 then function('date', seen) else due end = current_date",
                    "current_date between function('date', seen) and function('date', bound)",
                    "function('date', seen, '-10 hours') = current_date",
                    "function('date', seen, concat(cast(id as String), ' hours')) in (select current_date)",
                    "function('strftime', '%Y-%m-%d', seen, '+09:00') = function('date', current_date)",
                    "function('datetime', seen, '+9 hours') < local datetime",
                    "function('time', seen, '+9 hours') < local time")) {
                Query<Integer> query = session.createQuery("select id from Reading where " + condition, Integer.class);
                if (zone.equals("UTC")) {
                    assertThatCode(query::getResultList).as(condition).doesNotThrowAnyException();
                } else {
                    assertThatThrownBy(query::getResultList, condition).hasMessageContaining("cast");
                }
            }
            // Neither a string nor a duration makes the zone ambiguous.
            assertThat(differingRows(
                            session,
                            "function('date', seen) = current_date",
                            "coalesce(function('date', seen), '9999-12-31') = current_date"))
                    .isEmpty();
            assertThat(differingRows(
                            session,
                            "seen + 8 hour < current_timestamp",
                            "function('datetime', seen, '+8 hours') < current_timestamp"))
                    .isEmpty();
        }
    }

    /** Returns the warnings about SQLite's functions that the conditions cause. */
    private List<String> warningsOf(String dateClass, String... conditions) {
        Logger log = Logger.getLogger("io.quorlite.jdbc.internal.orm.MappingCheck");
        List<String> warnings = new ArrayList<>();
        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            log.setFilter(warning -> !warnings.add(warning.getMessage()));
            for (String condition : conditions) {
                differingRows(session, condition, condition);
            }
        } finally {
            log.setFilter(null);
        }
        return warnings;
    }

    @ParameterizedTest
    @MethodSource("settings")
    void warnsOnceIfSqliteReadsATimestampInUtc(String zone, String dateClass) {
        createDatabase(zone, dateClass);

        assertThat(warningsOf(dateClass, "function('date', seen) = due", "function('date', seen) is null"))
                .singleElement(STRING)
                .contains("date()", "UTC", zone, "cast");
        for (String call : List.of(
                "function('date', 'NOW')",
                "function('date')",
                "function('date' as LocalDate, seen)",
                "function('date', function('julianday', seen))")) {
            assertThat(warningsOf(dateClass, call + " = due")).as(call).hasSize(1);
        }
        assertThat(warningsOf(dateClass, "function('date', generated) = due")).hasSize(dateClass.equals("iso") ? 0 : 1);
        assertThat(warningsOf(dateClass, "function('date', bound) = due")).hasSize(dateClass.equals("real") ? 1 : 0);
        assertThat(warningsOf(
                        dateClass,
                        "function('date', due) = due",
                        "seen < current_timestamp",
                        "function('strftime', '%s', seen) = '0'"))
                .isEmpty();
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        assertThat(warningsOf(dateClass, "function('date', seen) = due")).isEmpty();
    }

    /** Follows the advice of the warning and the error about SQLite's functions. */
    @ParameterizedTest
    @MethodSource("settings")
    void castsToTheLocalDateAndTime(String zone, String dateClass) {
        createDatabase(zone, dateClass);

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            for (String column : List.of("seen", "bound")) {
                assertThat(differingRows(
                                session,
                                "due = current_date",
                                "cast(%s as LocalDate) = current_date".formatted(column)))
                        .isEmpty();
                assertThat(session.createQuery(
                                        "select id from Reading where cast(%s as LocalDateTime) < :now"
                                                .formatted(column),
                                        Integer.class)
                                .setParameter("now", LocalDateTime.now(ZoneId.of(zone)))
                                .getResultList())
                        .containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("settings")
    void separatesPastFromFuture(String zone, String dateClass) {
        createDatabase(zone, dateClass);
        int offsetHours = TimeZone.getDefault().getRawOffset() / 3_600_000;
        List<String> conditions = new ArrayList<>(List.of(
                "function('datetime', seen) < current_timestamp",
                "function('datetime', bound) < current_timestamp",
                "function('datetime', seen) not between :instant and current_timestamp + 9 day",
                "coalesce(function('datetime', seen), current_timestamp) < :instant",
                "id < 8 and coalesce(function('datetime', bound), current_timestamp) = function('datetime', bound)",
                "id < 8 and function('date', due) = cast(due as String)",
                "id < 8 and function('date', due, '%+d hours') = cast(due as String)"
                        .formatted(dateClass.equals("real") ? offsetHours : 0),
                "seen < coalesce(:instant, function('date', current_date))",
                "id < 8 and function('strftime', '%Y', current_date) = coalesce(:none, function('strftime', '%Y', current_date))",
                "current_timestamp between function('datetime', seen) and function('datetime', seen, '+9 days')",
                "function('datetime', seen) < (select current_timestamp)"));
        if (!dateClass.equals("real")) { // SQLite reads a Julian day in UTC
            conditions.add("function('datetime', bound) < coalesce(:none, current_timestamp)");
            conditions.add("function('datetime', bound) < coalesce(:local, current_timestamp)");
            conditions.add("coalesce(function('datetime', bound), current_timestamp) < :local");
            conditions.add("function('datetime', bound, '+9 days') between :local and current_timestamp + 9 day");
            conditions.add("function('datetime', bound) not between :local and current_timestamp + 9 day");
        }

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            assertThat(conditions).allSatisfy(condition -> {
                Query<Integer> query = session.createQuery("select id from Reading where " + condition, Integer.class);
                if (condition.contains(":local")) {
                    query.setParameter("local", localTime(zone));
                }
                if (condition.contains(":instant")) {
                    query.setParameter("instant", Instant.now());
                }
                if (condition.contains(":none")) {
                    query.setParameter("none", null);
                }
                assertThat(query.getResultList()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
            });
        }
    }

    private static String localTime(String zone) {
        return LocalDateTime.now(ZoneId.of(zone)).format(DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss"));
    }

    @ParameterizedTest
    @MethodSource("settings")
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
                for (String source : List.of("bound", "seen", "'now'", "current_timestamp")) {
                    for (String condition :
                            List.of("= current_date", "between function('date', 'now', '-2 days') and current_date")) {
                        String query =
                                "select id from Reading where function('date', %s) %s".formatted(source, condition);
                        assertThat(session.createQuery(query, Integer.class).getResultList())
                                .as(query)
                                .isNotEmpty();
                    }
                }
            });
        }
    }
}
