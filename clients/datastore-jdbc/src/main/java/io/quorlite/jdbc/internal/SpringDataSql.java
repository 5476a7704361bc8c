package io.quorlite.jdbc.internal;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * The translation of {@code LIKE} and {@code UPPER} in the SQL that Spring Data JDBC generates. SQLite's {@code LIKE}
 * would ignore case and Spring Data's escape character, and its {@code UPPER} knows only ASCII.
 *
 * <p>The dialect translates a {@code SELECT}. Spring Data gives a dialect no part in a {@code DELETE}, so the
 * connection translates that statement, and tells it from hand-written SQL by the calling class.
 */
public final class SpringDataSql {
    private static final Pattern LIKE = Pattern.compile(" LIKE (:\\w+|\\?|UPPER\\((?::\\w+|\\?)\\))");
    private static final String SPRING_DATA = "org.springframework.data.";

    /** The class that runs both derived and hand-written queries for its subclasses. */
    private static final String ANY_QUERY = SPRING_DATA + "jdbc.repository.query.AbstractJdbcQuery";

    /** The classes that run only generated SQL: for a derived query, and for {@code JdbcAggregateTemplate}. */
    private static final Set<String> GENERATORS = Set.of(
            SPRING_DATA + "jdbc.repository.query.PartTreeJdbcQuery",
            SPRING_DATA + "jdbc.core.convert.DefaultDataAccessStrategy");

    private SpringDataSql() {}

    /** Translates generated SQL, whose values are all parameters. */
    public static String translate(String sql) {
        return LIKE.matcher(sql).replaceAll(" GLOB quorlite_glob($1, char(92))").replace("UPPER(", "quorlite_upper(");
    }

    /** Translates a {@code DELETE} that Spring Data has generated, and returns any other SQL unchanged. */
    static String translateIfGeneratedDelete(String sql) {
        boolean comparesText =
                sql != null && sql.startsWith("DELETE FROM ") && (sql.contains(" LIKE ") || sql.contains("UPPER("));
        return comparesText && isCalledByGenerator() ? translate(sql) : sql;
    }

    private static boolean isCalledByGenerator() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.startsWith(SPRING_DATA) && !name.equals(ANY_QUERY))
                        .findFirst())
                .filter(GENERATORS::contains)
                .isPresent();
    }
}
