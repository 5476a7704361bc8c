package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.testing.Full;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.criteria.CriteriaBuilder;
import jakarta.persistence.criteria.CriteriaQuery;
import jakarta.persistence.criteria.Root;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.query.Query;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a comparison with one of SQLite's date functions selects the same rows in a tuple, a subquery or a
 * conditional expression as on its own, and that the dialect reports a result in an unexpected time zone.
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
        return configuration(dateClass).buildSessionFactory();
    }

    private Configuration configuration(String dateClass) {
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
    private void createDatabase(String zone, String dateClass) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try (SessionFactory factory = factory(dateClass)) {
            factory.inTransaction(HibernateComparisonFormsTest::fill);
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
            boolean choosesBetweenSides = form.matches(".*(then B else A|coalesce\\(A, B).*");
            if (choosesBetweenSides && right.contains("mixed")) {
                continue; // the manual excludes a column with both forms beside the current date and another value
            }
            if (choosesBetweenSides && left.contains("'now'") && right.contains("bound")) {
                continue; // the dialect warns that SQLite's 'now' is in UTC, and leaves the local times unconverted
            }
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
    static Stream<Arguments> settings() {
        return Stream.of("Etc/GMT+12", "Etc/GMT-12")
                .flatMap(zone -> Stream.of("integer", "text", "real", "iso").map(form -> Arguments.of(zone, form)));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void selectsTheSameRowsInEveryForm(String zone, String dateClass) {
        createDatabase(zone, dateClass);
        List<String> differences = new ArrayList<>();

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            for (String column : List.of("bound", "generated", "mixed", "seen", "due")) {
                Map.of(
                                "current_date",
                                "date",
                                "function('date', current_date)",
                                "date",
                                "current_timestamp",
                                "datetime")
                        .forEach((now, function) -> {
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
    @MethodSource("settings")
    void comparesStoredDatesAlikeInEveryForm(String zone, String dateClass) {
        createDatabase(zone, dateClass);
        List<String> differences = new ArrayList<>();

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            for (String pair : List.of(
                    "function('date', current_date); r.due",
                    "function('date', 'now', '-1 day'); r.due",
                    "function('date', r.bound); r.due",
                    "function('date' as LocalDate, r.bound); r.due",
                    "function('date', r.generated); r.due",
                    "function('date', r.bound); function('date', 'now')",
                    "function('datetime', r.bound); function('datetime', 'now', '-1 hour')",
                    "function('datetime', r.bound, '+1 hour'); r.bound",
                    "function('datetime', r.seen, '-1 hour'); r.seen",
                    "function('datetime', 'now'); r.bound",
                    "function('datetime', 'now'); r.seen",
                    "function('datetime', 'now'); r.generated")) {
                String[] sides = pair.split("; ");
                differences.addAll(differences(session, sides[0], sides[1]));
                differences.addAll(differences(session, sides[1], sides[0]));
            }
        }

        assertThat(differences).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"integer", "text", "real", "iso"})
    void findsADayInALongListOfParameters(String dateClass) {
        createDatabase("America/New_York", dateClass);

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            LocalDate day = session.find(Reading.class, 8).due;
            List<LocalDate> days = day.datesUntil(day.plusDays(5000)).toList();
            List<Integer> expected = session.createQuery("select id from Reading where due >= :day", Integer.class)
                    .setParameter("day", day)
                    .getResultList();
            for (List<?> list : List.of(days, days.stream().map(String::valueOf).toList())) {
                assertThat(session.createQuery(
                                        "select id from Reading where function('date', due) in :days", Integer.class)
                                .setParameterList("days", list)
                                .getResultList())
                        .containsExactlyElementsOf(expected);
            }
            String tuples =
                    IntStream.range(0, 200).mapToObj("(:day, %s)"::formatted).collect(Collectors.joining(","));
            for (String condition : List.of(
                    "(function('date', due), id) in (" + tuples + ")",
                    "function('date', due) in ('x'" + ", :day".repeat(200) + ")",
                    "not (function('date', due) not in ('x', :day" + (", {d '" + day + "'}").repeat(200) + "))",
                    "due in (function('date', '1999-01-01')" + ", :day".repeat(200) + ")")) {
                assertThat(idsOf(session, condition, "day", day)).isEqualTo(idsOf(session, "due = :day", "day", day));
            }
        }
    }

    private static List<Integer> idsOf(Session session, String condition, String parameter, Object value) {
        return session.createQuery("select id from Reading where " + condition + " order by id", Integer.class)
                .setParameter(parameter, value)
                .getResultList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
        integer; seen < function('strftime', '%s000', 'now')
        integer; seen < (select function('strftime', '%s000', 'now'))
        real; seen < function('strftime', '%J', 'now')
        text; id < 8 and due >= function('datetime', due)
        integer; id < 8 and due >= all (select function('datetime', due))
        real; (seen, id) < (function('strftime', '%J', 'now'), 0)
        text; id < 8 and bound = function('strftime', '%Y-%m-%d %H:%M:%f', bound)
        text; id < 8 and (id, due) = (id, function('strftime', '%Y-%m-%d %H:%M:%f', due))
        integer; id < 8 and function('datetime', generated) in (select max(s.generated) over (order by s.id) from Reading s)
        """)
    void keepsConditionsThatRelyOnTheStoredForm(String dateClass, String condition) {
        createDatabase("America/New_York", dateClass);

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            assertThat(differingRows(session, "id < 8", condition)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"integer", "text", "real", "iso"})
    void convertsOnlyParametersThatAreDates(String dateClass) {
        createDatabase("UTC", dateClass);

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            Reading reading = session.find(Reading.class, 8);
            assertThat(idsOf(session, "function('date', due) < :p", "p", "9999"))
                    .hasSize(16);
            assertThat(idsOf(session, "(function('date', due), id) < (:p, 0)", "p", "9999"))
                    .hasSize(16);
            assertThat(idsOf(session, "coalesce(function('date', 'x'), 0) = :p", "p", 0))
                    .hasSize(16);
            assertThat(idsOf(session, "function('strftime', '%Y-%m-%d', due) = :p", "p", reading.due))
                    .contains(8);
            assertThat(idsOf(session, "function('time', due) = :p", "p", LocalTime.MIDNIGHT))
                    .hasSize(16);
        }
    }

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
    @ValueSource(strings = {"integer", "text", "real", "iso"})
    void findsADateThatACallHasAssigned(String dateClass) {
        createDatabase("UTC", dateClass);

        try (SessionFactory factory = factory(dateClass)) {
            factory.inTransaction(session -> {
                session.createMutationQuery("update Reading set due = function('date' as LocalDate, '2020-01-31')")
                        .executeUpdate();
                assertThat(idsOf(session, "due = :day", "day", LocalDate.of(2020, 1, 31)))
                        .hasSize(16);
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

    /** The Criteria API requires a result type for each function. */
    @ParameterizedTest
    @MethodSource("settings")
    void treatsACallWithAResultTypeLikeAnyOther(String zone, String dateClass) {
        createDatabase(zone, dateClass);

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            LocalDate day = session.find(Reading.class, 8).due;
            for (String column : List.of("bound", "generated", "seen", "due")) {
                String call = "function('date', %s)".formatted(column);
                assertThat(differingRows(
                                session,
                                call + " = current_date",
                                "function('date' as LocalDate, %s) = current_date".formatted(column)))
                        .isEmpty();
                List<Integer> expected = idsOf(session, call + " = :day", "day", day.toString());
                Date midnight = new Date(java.sql.Date.valueOf(day).getTime());
                assertThat(idsOf(
                                session,
                                "function('date' as java.util.Date, %s) = :day".formatted(column),
                                "day",
                                midnight))
                        .isEqualTo(expected);
                for (Object value : List.of(day, java.sql.Date.valueOf(day), midnight)) {
                    CriteriaBuilder builder = session.getCriteriaBuilder();
                    CriteriaQuery<Integer> query = builder.createQuery(Integer.class);
                    Root<Reading> row = query.from(Reading.class);
                    query.select(row.get("id"))
                            .where(builder.equal(builder.function("date", value.getClass(), row.get(column)), value));
                    assertThat(session.createQuery(query).getResultList())
                            .as("%s, %s", column, value.getClass())
                            .isNotEmpty()
                            .isEqualTo(expected);
                }
            }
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

    /** Returns the choices between two values that do not compare with a third as the chosen value does. */
    private static List<String> differences(Session session, String first, String second, String other) {
        List<String> differences = new ArrayList<>();
        for (String operator : List.of("=", "<")) {
            String expected = "(r.id < 8 and %1$s %3$s %4$s or r.id >= 8 and %2$s %3$s %4$s)";
            String choice = "case when r.id < 8 then %1$s else %2$s end %3$s %4$s";
            for (Object[] values : List.of(
                    new Object[] {first, second, operator, other}, new Object[] {second, first, operator, other})) {
                List<Integer> rows = differingRows(session, expected.formatted(values), choice.formatted(values));
                if (!rows.isEmpty()) {
                    differences.add(choice.formatted(values) + " -> " + rows);
                }
            }
        }
        return differences;
    }

    @ParameterizedTest
    @MethodSource("settings")
    void comparesTheChosenValueAsOnItsOwn(String zone, String dateClass) {
        createDatabase(zone, dateClass);
        // With iso, a local time is not converted to the zone of SQLite's 'now'.
        String yesterday =
                "function('date', 'now', '-1 day'%s)".formatted(dateClass.equals("iso") ? ", 'localtime'" : "");
        String today = "function('date', '%s')".formatted(LocalDate.now(ZoneId.of(zone)));
        List<String> differences = new ArrayList<>();

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            for (String column : List.of("bound", "generated", "mixed", "seen", "due")) {
                if (dateClass.equals("iso") && column.equals("seen")) {
                    continue; // the dialect rejects a choice between an Instant's day and a local date
                }
                String call = "function('date', r.%s)".formatted(column);
                for (String second : List.of("null", "r.due", "current_date", yesterday, today)) {
                    differences.addAll(differences(session, call, second, "current_date"));
                }
                for (String other : List.of(yesterday, today)) {
                    differences.addAll(differences(session, call, "current_date", other));
                }
                // The manual excludes a column with both forms beside the current date and another value.
                if (!column.equals("mixed")) {
                    differences.addAll(differences(session, "current_date", today, call));
                    for (String start : List.of(yesterday, today)) {
                        String range = "%s between %s and ".formatted(call, start);
                        assertThat(differingRows(session, range + "current_date", range + "(select current_date)"))
                                .as(range)
                                .isEmpty();
                    }
                }
            }
        }

        assertThat(differences).isEmpty();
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
