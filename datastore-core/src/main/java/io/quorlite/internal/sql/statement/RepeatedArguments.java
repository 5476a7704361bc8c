package io.quorlite.internal.sql.statement;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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

    private final Connection connection;
    private @Nullable Map<String, List<String>> definitions; // by table; null if the schema may have changed

    RepeatedArguments(Connection connection) {
        this.connection = connection;
    }

    void schemaChanged() {
        definitions = null;
    }

    int of(String sql, StatementAnalysis program) throws SQLException {
        Set<String> called = new HashSet<>(FUNCTIONS);
        if (!program.changesSchema()) { // ALTER TABLE runs a new CHECK in a statement of its own
            called.retainAll(program.calledFunctions());
        }
        if (called.isEmpty()) {
            return 0;
        }
        if (Collections.disjoint(called, program.calledFunctions())) {
            return in(sql, called, name -> {});
        }
        Map<String, List<String>> schema = definitions();
        // A foreign key action reaches tables that the statement does not name.
        Set<String> reached = new HashSet<>(program.hasTriggers() ? schema.keySet() : Set.of());
        Deque<String> unread = new ArrayDeque<>(List.of(sql));
        reached.forEach(table -> unread.addAll(schema.getOrDefault(table, List.of())));
        int most = 0;
        while (!unread.isEmpty()) {
            most = Math.max(most, in(unread.pop(), called, name -> {
                if (reached.add(name)) {
                    unread.addAll(schema.getOrDefault(name, List.of()));
                }
            }));
        }
        return most;
    }

    /** Returns the definitions of all objects, or none if no object names one of the functions. */
    private Map<String, List<String>> definitions() throws SQLException {
        Map<String, List<String>> known = definitions;
        if (known == null) {
            List<SchemaObject> objects = SchemaObject.readAll(connection);
            boolean repeats = objects.stream().anyMatch(object -> in(object.sql(), FUNCTIONS, name -> {}) > 0);
            known = objects.stream()
                    .filter(object -> repeats)
                    .collect(Collectors.groupingBy(
                            SchemaObject::table, Collectors.mapping(SchemaObject::sql, Collectors.toList())));
            definitions = known;
        }
        return known;
    }

    /** Returns the most arguments after the second in a call of one of the functions. Reports each lower-case name. */
    private static int in(String sql, Set<String> functions, Consumer<String> names) {
        SqlTokens tokens = new SqlTokens(sql);
        Matcher parameter = EXTENDED_PARAMETER.matcher(sql);
        Deque<Integer> enclosing = new ArrayDeque<>();
        int commas = -1; // -1 unless the innermost parentheses belong to such a call
        int most = 0;
        for (String previous = ""; tokens.next(); previous = tokens.name().toLowerCase(Locale.ROOT)) {
            names.accept(tokens.name().toLowerCase(Locale.ROOT));
            char first = sql.charAt(tokens.start());
            if (first == '(') {
                enclosing.push(commas);
                commas = functions.contains(previous) ? 0 : -1;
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
