package io.quorlite.internal.sql.function;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.Locale;
import java.util.stream.Stream;

/** SQLite's date and time functions. */
public enum TimeFunction {
    DATE,
    TIME,
    DATETIME,
    JULIANDAY,
    UNIXEPOCH,
    STRFTIME,
    TIMEDIFF;

    /** Returns whether one of these functions has this SQL name. */
    public static boolean includes(String name) {
        return Stream.of(values()).anyMatch(function -> function.name().equalsIgnoreCase(name));
    }

    /**
     * Returns whether a {@code CREATE INDEX}, or a generated column of a {@code CREATE TABLE}, calls one of these
     * functions. Queries then need the replacements, which unlike SQLite's allow {@code localtime} in a schema.
     */
    public static boolean isCalledBy(String definition, boolean isIndex) {
        String previous = "";
        int depth = 0; // of the parentheses from the start of an expression
        for (SqlTokens tokens = new SqlTokens(definition); tokens.next(); previous = tokens.name()) {
            if (tokens.is('(') && depth > 0) {
                if (includes(previous)) {
                    return true;
                }
                depth++;
            } else if (tokens.is('(') && (isIndex || previous.equalsIgnoreCase("AS"))) {
                depth = 1;
            } else if (tokens.is(')') && depth > 0 && !isIndex) { // an index's expressions include its WHERE clause
                depth--;
            }
        }
        return false;
    }

    /**
     * Returns this function's bit in a bit mask of date and time functions. Such masks are stored in the Raft log, so
     * the enum constants must not be reordered.
     */
    public int bit() {
        return 1 << ordinal();
    }

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the index of the time value argument. The arguments after it are modifiers. */
    int timeArgument() {
        return this == STRFTIME ? 1 : 0;
    }
}
