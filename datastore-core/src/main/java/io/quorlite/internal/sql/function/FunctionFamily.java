package io.quorlite.internal.sql.function;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A group of SQLite's functions that {@link SqlFunctions} replaces only if necessary, because the replacements are slow. */
public enum FunctionFamily {
    /** The replacements use a fixed time for each statement. Unlike SQLite's, they allow {@code localtime} in a schema. */
    TIME,
    /** The replacements give the same results on every machine. SQLite's results may differ from them in the last bits. */
    MATH;

    private static final Set<String> TIME_NAMES = names(TimeFunction.values());
    private static final Set<String> MATH_NAMES = names(PureMath.values());

    private static Set<String> names(Enum<?>[] functions) {
        return Stream.of(functions).map(Enum::name).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the family of a function, or an empty set if the function has none. */
    public static Set<FunctionFamily> of(String function) {
        String name = function.toUpperCase(Locale.ROOT);
        return TIME_NAMES.contains(name) ? Set.of(TIME) : MATH_NAMES.contains(name) ? Set.of(MATH) : Set.of();
    }

    /**
     * Returns the families that a {@code CREATE INDEX} calls, or the generated columns of a {@code CREATE TABLE}. Queries
     * must compute those expressions as the write connection does.
     */
    public static Set<FunctionFamily> calledBy(String definition, boolean isIndex) {
        Set<FunctionFamily> called = EnumSet.noneOf(FunctionFamily.class);
        String previous = "";
        int depth = 0; // of the parentheses from the start of an expression
        for (SqlTokens tokens = new SqlTokens(definition); tokens.next(); previous = tokens.name()) {
            if (tokens.is('(') && depth > 0) {
                called.addAll(of(previous));
                depth++;
            } else if (tokens.is('(') && (isIndex || previous.equalsIgnoreCase("AS"))) {
                depth = 1;
            } else if (tokens.is(')') && depth > 0 && !isIndex) { // an index's expressions include its WHERE clause
                depth--;
            }
        }
        return called;
    }
}
