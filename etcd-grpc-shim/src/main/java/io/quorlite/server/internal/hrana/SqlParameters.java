package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.SqlTokens;
import io.quorlite.server.internal.hrana.HranaRequest.Execute;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds a statement's parameters as SQLite numbers them, and binds arguments by name. Sessions bind only by position.
 */
final class SqlParameters {
    private static final int COUNT_MAX = 32_766;
    private static final Pattern PARAMETER = Pattern.compile("\\?[0-9]{0,9}|[:@$][\\w$\\P{ASCII}]+");

    /** The name of a {@code ?} without a number. */
    static final String NAMELESS = "?";

    /** The name of a position that the statement skips, as {@code ?2} skips the first. */
    static final String UNUSED = "";

    private SqlParameters() {}

    /** Returns the names of the parameters by position, with their prefixes. */
    static List<String> names(String sql) throws HranaException {
        List<String> names = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        Matcher parameter = PARAMETER.matcher(sql);
        int end = 0;
        for (SqlTokens tokens = new SqlTokens(sql); tokens.next(); ) {
            if (tokens.start() < end
                    || !parameter.region(tokens.start(), sql.length()).lookingAt()) {
                continue;
            }
            end = parameter.end();
            String name = parameter.group();
            if (!seen.add(name) && !name.equals(NAMELESS)) {
                continue;
            }
            int position =
                    name.startsWith("?") && name.length() > 1 ? Integer.parseInt(name.substring(1)) : names.size() + 1;
            if (position < 1 || position > COUNT_MAX) {
                throw invalid("the number of parameter " + name + " must be between 1 and " + COUNT_MAX);
            }
            while (names.size() < position) {
                names.add(UNUSED);
            }
            if (isUnnamed(names.get(position - 1))) {
                names.set(position - 1, name);
            }
        }
        return names;
    }

    static boolean isUnnamed(String name) {
        return name.equals(UNUSED) || name.equals(NAMELESS);
    }

    /**
     * Returns the arguments by position. A named argument may omit its prefix, and overrides a positional one. In an
     * {@code EXPLAIN}, missing arguments are null.
     */
    static @Nullable Object[] bind(SqlText text, Execute statement) throws HranaException {
        @Nullable Object[] positional = statement.arguments().toArray();
        Map<String, @Nullable Object> named = statement.namedArguments();
        boolean explains = text.verb().equals("EXPLAIN");
        if (named.isEmpty() && !explains) {
            return positional; // the session validates the number of arguments
        }
        List<String> names = names(text.sql());
        @Nullable Object[] values = Arrays.copyOf(positional, Math.max(positional.length, names.size()));
        Set<String> unexpected = new TreeSet<>(named.keySet());
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            String key = isUnnamed(name) || named.containsKey(name) ? name : name.substring(1);
            if (!isUnnamed(name) && named.containsKey(key)) {
                values[i] = named.get(key);
                unexpected.remove(key);
            } else if (i >= positional.length && !name.equals(UNUSED) && !explains) {
                throw invalid("parameter " + (i + 1) + " (" + name + ") has no argument");
            }
        }
        if (!unexpected.isEmpty()) {
            throw invalid("the statement has no parameter named " + String.join(" or ", unexpected));
        }
        return values;
    }

    private static HranaException invalid(String message) {
        return HranaException.of(Condition.PARAMETERS, message);
    }
}
