package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import jakarta.persistence.criteria.CriteriaBuilder;
import jakarta.persistence.criteria.CriteriaQuery;
import jakarta.persistence.criteria.Root;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a comparison with one of SQLite's date functions selects the same rows in a tuple, a subquery or a
 * conditional expression as on its own.
 */
@Full
class HibernateComparisonFormsTest extends ReadingsFixture {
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
        integer; id < 8 and generated in (select function('datetime', max(s.generated) over (order by s.id)) from Reading s)
        """)
    void keepsConditionsThatRelyOnTheStoredForm(String dateClass, String condition) {
        createDatabase("America/New_York", dateClass);

        try (SessionFactory factory = factory(dateClass);
                Session session = factory.openSession()) {
            assertThat(differingRows(session, "id < 8", condition)).isEmpty();
        }
    }

    @Test
    void readsBothFormsThroughAWindowFunction() {
        createDatabase("UTC", "integer");

        try (SessionFactory factory = factory("integer");
                Session session = factory.openSession()) {
            assertThat(session.createQuery(
                                    "select function('date', max(mixed) over (partition by id)) from Reading",
                                    Object.class)
                            .getResultList())
                    .hasSize(16)
                    .doesNotContainNull();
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
}
