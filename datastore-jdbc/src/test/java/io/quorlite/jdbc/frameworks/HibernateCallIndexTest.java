package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a comparison of a column with one of SQLite's date functions can use an index, and loses no row by it.
 */
@Full
class HibernateCallIndexTest extends ReadingsFixture {
    /** The forms of a comparison of the column C with the value V. */
    private static final String FORMS = """
    C = V
    V = C
    C >= V
    C > V
    V <= C
    C < V
    C <= V
    V > C
    C between V and V
    C in (V, V)
    C = (select V d from Reading s where s.id = 8 order by d)
    C in (select V)
    C = any (select V)
    (C, r.id) >= (V, 8)""";

    private final List<String> statements = new ArrayList<>();

    private SessionFactory indexedFactory(String zone, String dateClass) {
        createDatabase(zone, dateClass);
        try (SessionFactory factory = factory(dateClass)) {
            factory.inTransaction(session -> {
                // A script writes dates without a time of day.
                session.createNativeMutationQuery("update Reading set due = date(generated) where id % 3 = 0")
                        .executeUpdate();
                session.createNativeMutationQuery("update Reading set mixed = date(generated) where id % 5 = 0")
                        .executeUpdate();
                session.createNativeMutationQuery(
                                "update Reading set seen = strftime('%FT%T+09:00', generated, '+9 hours') where id % 4 = 3")
                        .executeUpdate();
                session.createNativeMutationQuery("insert into Reading (id) values (16)")
                        .executeUpdate();
                for (String column : List.of("bound", "generated", "mixed", "seen", "due")) {
                    session.createNativeMutationQuery("create index by_%1$s on Reading (%1$s)".formatted(column))
                            .executeUpdate();
                }
            });
        }
        return configuration(dateClass)
                .setStatementInspector(sql -> {
                    statements.add(sql);
                    return sql;
                })
                .buildSessionFactory();
    }

    private static Stream<String> conditions(String column, String value) {
        return FORMS.lines().map(form -> form.replace("C", column).replace("V", value));
    }

    static Stream<Arguments> textSettings() {
        return Stream.of(
                Arguments.of("UTC", "text", List.of("bound", "generated", "mixed", "seen", "due")),
                Arguments.of("Etc/GMT+12", "text", List.of("bound", "mixed", "due")),
                Arguments.of("Etc/GMT-12", "text", List.of("bound", "mixed", "seen")),
                Arguments.of("Etc/GMT-12", "integer", List.of("generated", "mixed", "due")));
    }

    @ParameterizedTest
    @MethodSource("textSettings")
    void searchesTheIndexOfAColumnWithText(String zone, String dateClass, List<String> columns) {
        try (SessionFactory factory = indexedFactory(zone, dateClass);
                Session session = factory.openSession()) {
            List<String> scans = new ArrayList<>();
            for (String column : columns) {
                for (String value : List.of(
                        "function('date', '2020-01-31')",
                        "function('datetime', 'now', '-1 hour')",
                        "coalesce(function('datetime', '2020-01-31'), '0000')")) {
                    conditions("r." + column, value)
                            .filter(condition -> planOf(session, condition).contains("SCAN r1_0"))
                            .forEach(scans::add);
                }
            }
            assertThat(scans).isEmpty();
            assertThat(planOf(session, "r.mixed = function('date', 'now') order by r.id"))
                    .contains("by_mixed");
            assertThat(
                            planOf(
                                    session,
                                    "exists (select 1 from Reading t join Reading u on u.due in (select function('date', 'now')))"))
                    .contains("SEARCH r3_0");
            assertThat(planOf(session, "function('date', r.due) = '2020-01-31'"))
                    .contains("SCAN r1_0");
        }
    }

    private String planOf(Session session, String condition) {
        session.createQuery("from Reading r where " + condition, Reading.class).getResultList();
        String sql = statements.get(statements.size() - 1);
        return session.doReturningWork(connection -> {
            StringBuilder plan = new StringBuilder();
            try (Statement statement = connection.createStatement();
                    ResultSet steps = statement.executeQuery("explain query plan " + sql)) {
                while (steps.next()) {
                    plan.append(steps.getString("detail")).append('\n');
                }
            }
            return plan.toString();
        });
    }

    /** A comparison of {@code coalesce(C, C)} gets no range, so its rows are the reference. */
    @ParameterizedTest
    @MethodSource("textSettings")
    void selectsTheRowsOfAScan(String zone, String dateClass, List<String> columns) {
        try (SessionFactory factory = indexedFactory(zone, dateClass);
                Session session = factory.openSession()) {
            String bound = session.find(Reading.class, 7).bound.withNano(0).format(DateTimeFormatter.ISO_DATE_TIME);
            List<String> differences = new ArrayList<>();
            for (String column : columns) {
                for (String value : List.of(
                        "function('date', 'now')",
                        "function('datetime', 'now', 'start of day')",
                        "function('datetime', 'now', '-3 hours')",
                        "function('strftime', '%Y-%m', 'now')",
                        "function('datetime', '" + bound + "')",
                        "function('date', '" + bound + "')",
                        "(select function('datetime', t.%s) from Reading t where t.id = 9)".formatted(column),
                        "coalesce(function('date', 'x'), '9999')",
                        "function('date', 'x')")) {
                    List<String> scans = conditions("coalesce(r.%1$s, r.%1$s)".formatted(column), value)
                            .toList();
                    List<String> searches = conditions("r." + column, value).toList();
                    for (int i = 0; i < scans.size(); i++) {
                        for (String filter : List.of("%s", "not (%s or r.id < 0)")) {
                            if (!idsOf(session, filter.formatted(searches.get(i)))
                                    .equals(idsOf(session, filter.formatted(scans.get(i))))) {
                                differences.add(filter.formatted(searches.get(i)));
                            }
                        }
                    }
                }
            }
            assertThat(differences).isEmpty();
        }
    }

    @Test
    void evaluatesARandomSubqueryOnce() {
        try (SessionFactory factory = indexedFactory("UTC", "integer");
                Session session = factory.openSession()) {
            String pick =
                    " (select function('datetime', s.generated) from Reading s where s.id < 16 order by function('random') limit 1)";
            for (int i = 0; i < 10; i++) {
                assertThat(idsOf(session, "r.generated in" + pick)).hasSize(1);
                assertThat(idsOf(session, "r.generated =" + pick)).hasSize(1);
                assertThat(session.createQuery(
                                        "with x as not materialized (select s.generated g from Reading s where s.id < 16 order by function('random') limit 1)"
                                                + " select id from Reading where generated in (select function('datetime', y.g) from x y)",
                                        Integer.class)
                                .getResultList())
                        .hasSize(1);
            }
        }
    }

    @Test
    void keepsAStatementWithManyConversionsBelowTheLimit() {
        try (SessionFactory factory = indexedFactory("America/New_York", "integer");
                Session session = factory.openSession()) {
            List<String> calls =
                    Collections.nCopies(30, "(select function('datetime', s.mixed) from Reading s where s.id = 2)");
            String terms = " or hour(s.mixed) = 99".repeat(30);
            assertThat(idsOf(
                            session,
                            "r.mixed in (select function('datetime', s.mixed) from Reading s where s.id = 2" + terms
                                    + ")"))
                    .containsExactly(2);
            String oversized =
                    "r.mixed in (select function('datetime', s.mixed) from Reading s where s.id = 2" + terms + ")";
            assertThat(planOf(session, oversized + " and r.due = function('date', 'now')"))
                    .contains("by_due");
            for (String separator : List.of(", ", ") or r.mixed in (")) {
                assertThat(idsOf(session, "r.mixed in (" + String.join(separator, calls) + ")"))
                        .containsExactly(2);
            }
        }
    }

    private static List<Integer> idsOf(Session session, String condition) {
        return session.createQuery("select id from Reading r where " + condition + " order by id", Integer.class)
                .getResultList();
    }
}
