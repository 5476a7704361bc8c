package io.quorlite.internal.sql.statement;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts how often one call in a statement may repeat a value in its result. Three of SQLite's functions check the size
 * of the result only at the end, and the bytecode omits the number of their arguments. Belongs to one connection; not
 * thread-safe.
 */
final class RepeatedArguments {
    private static final Set<String> FUNCTIONS = Set.of("concat_ws", "json_extract", "jsonb_extract");

    /** Matches a parameter such as {@code $a(')}, whose parentheses and quotes {@link SqlTokens} would misread. */
    private static final Pattern EXTENDED_PARAMETER = Pattern.compile("[$:@#][\\w\\P{ASCII}]*+\\(");

    /** sqlite-jdbc's limit on the arguments of a call. */
    private static final int ARGUMENTS_MAX = 100;

    private static final int UNKNOWN = -1;

    private final Connection connection;
    private int inSchema = UNKNOWN;

    RepeatedArguments(Connection connection) {
        this.connection = connection;
    }

    void schemaChanged() {
        inSchema = UNKNOWN;
    }

    int of(String sql, StatementAnalysis program) throws SQLException {
        if (Collections.disjoint(FUNCTIONS, program.calledFunctions())) {
            return program.changesSchema() ? in(sql) : 0; // ALTER TABLE runs a new CHECK in a statement of its own
        }
        if (inSchema == UNKNOWN) {
            inSchema = SchemaObject.readAll(connection).stream()
                    .mapToInt(object -> in(object.sql()))
                    .max()
                    .orElse(0);
        }
        return Math.max(in(sql), inSchema);
    }

    /** Returns the most arguments after the second in a call of one of the functions. */
    private static int in(String sql) {
        SqlTokens tokens = new SqlTokens(sql);
        Matcher parameter = EXTENDED_PARAMETER.matcher(sql);
        Deque<Integer> enclosing = new ArrayDeque<>();
        int commas = -1; // -1 unless the innermost parentheses belong to such a call
        int most = 0;
        for (String previous = ""; tokens.next(); previous = tokens.name()) {
            char first = sql.charAt(tokens.start());
            if (first == '(') {
                enclosing.push(commas);
                commas = FUNCTIONS.contains(previous.toLowerCase(Locale.ROOT)) ? 0 : -1;
            } else if (first == ')' && !enclosing.isEmpty()) {
                commas = enclosing.pop();
            } else if (first == ',' && commas >= 0) {
                most = Math.max(most, commas++);
            } else if (parameter.region(tokens.start(), sql.length()).lookingAt()) {
                return ARGUMENTS_MAX;
            }
        }
        return most;
    }
}
