package io.quorlite.internal.sql.statement;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * An estimate of how deeply SQLite's native code recurses for an SQL string, made from its tokens and used to prevent
 * stack overflows. One level takes about 800 bytes of native stack.
 *
 * @param levels an upper bound for the depth of the string's expressions and subqueries, after common table expressions
 *     and generated columns are expanded
 * @param dependsOnData whether the depth cannot be determined from the string, for example because it uses LIKE or a
 *     JSON function, which recurse over values
 * @param writes whether the string contains INSERT, REPLACE, UPDATE or DELETE
 * @param names all keywords, identifiers and string literals in the string, in lower case
 */
record Nesting(int levels, boolean dependsOnData, boolean writes, Set<String> names) {
    /** SQLite's limit on the depth of one expression tree ({@code SQLITE_MAX_EXPR_DEPTH}). */
    private static final int EXPRESSION_LEVELS_MAX = 1_000;

    private static final int SELECT_LEVELS = 3;

    /**
     * The number of commas in an SQL string that count as one level of recursion. Commas count because a long column
     * list also needs stack: SQLite's query planner recurses over the columns of an index. An index has at most 2,000
     * columns.
     */
    private static final int COMMAS_PER_LEVEL = 8;

    private static final int COMMAS_MAX = 2_000;

    private static final Set<String> OPERATORS = Set.of(
            "and", "or", "not", "is", "in", "between", "collate", "case", "isnull", "notnull", "like", "glob", "match",
            "regexp", "join");
    private static final Set<String> COMPOUND = Set.of("union", "except", "intersect");
    private static final Set<String> RECURSIVE = Set.of("like", "glob", "match", "regexp", "median");
    private static final List<String> RECURSIVE_PREFIXES = List.of("json", "percentile", "pragma_", "rtree", "fts");
    private static final Set<String> WRITING = Set.of("insert", "replace", "update", "delete");

    static Nesting of(String sql) {
        return new Scanner(sql).scan();
    }

    /**
     * The nesting depth computed so far for one pair of parentheses in an SQL string, or for the whole string. Commas
     * separate its content into items.
     */
    private static final class Group {
        /**
         * Whether these parentheses follow {@code AS}, as in a common table expression or generated column. SQLite may
         * expand such content inside another expression, so its depth adds to that of every item.
         */
        final boolean substituted;

        int operators; // the number of operators in the current comma-separated item
        int inner; // the depth of the deepest parentheses in the current item
        int deepest; // the greatest depth among the finished items
        int shared; // depth that all comma-separated items share, as for a SELECT

        Group(boolean substituted) {
            this.substituted = substituted;
        }

        void endItem() {
            deepest = Math.max(deepest, Math.min(operators, EXPRESSION_LEVELS_MAX) + inner);
            operators = 0;
            inner = 0;
        }

        int levels() {
            endItem();
            return deepest + shared;
        }
    }

    private static final class Scanner {
        /**
         * The maximum length of a token that is collected as a name. An SQL string with a longer token is treated as
         * having an unknown depth.
         */
        private static final int NAME_LENGTH_MAX = 256;

        /**
         * The number of open parentheses at which scanning stops. SQLite's parser rejects a statement before it reaches
         * this depth.
         */
        private static final int GROUPS_MAX = 100_000;

        private static final int NAMES_MAX = 10_000;

        private final String sql;
        private final SqlTokens tokens;
        private final ArrayDeque<Group> outer = new ArrayDeque<>();
        private final Set<String> names = new HashSet<>();
        private Group group = new Group(false);
        private String previous = "";
        private int commas;
        private boolean dependsOnData;
        private boolean writes;

        Scanner(String sql) {
            this.sql = sql;
            this.tokens = new SqlTokens(sql);
        }

        Nesting scan() {
            while (outer.size() < GROUPS_MAX && tokens.next()) {
                char first = sql.charAt(tokens.start());
                String word = "";
                switch (first) {
                    case '(' -> {
                        outer.push(group);
                        group = new Group(previous.equals("as") || previous.equals("materialized"));
                    }
                    case ')' -> close();
                    case ',', ';' -> {
                        commas++;
                        group.endItem();
                    }
                    case '+', '-', '*', '/', '%', '&', '|', '~', '<', '>', '=' -> operator(first);
                    case '.', '?', '!' -> {}
                    default -> word = word(first);
                }
                previous = word;
            }
            while (!outer.isEmpty()) {
                close();
            }
            return new Nesting(
                    group.levels() + Math.min(commas, COMMAS_MAX) / COMMAS_PER_LEVEL, dependsOnData, writes, names);
        }

        private void operator(char symbol) {
            char before = tokens.start() == 0 ? ' ' : sql.charAt(tokens.start() - 1);
            dependsOnData |= before == '-' && symbol == '>';
            boolean secondHalf = "|<>=".indexOf(before) >= 0 && "|<>=".indexOf(symbol) >= 0;
            group.operators += secondHalf ? 0 : 1;
        }

        /**
         * Adds the current token to the set of names, and counts its effect on the nesting depth if it is a keyword.
         * Returns the token in lower case if it is an unquoted word, otherwise an empty string.
         */
        private String word(char first) {
            if (tokens.end() - tokens.start() > NAME_LENGTH_MAX) {
                dependsOnData = true; // assume the worst, since this name is not collected
                return "";
            }
            String name = tokens.name().toLowerCase(Locale.ROOT);
            if (names.size() >= NAMES_MAX) {
                dependsOnData = true; // assume the worst, since further names are not collected
            } else if (names.add(name)) {
                dependsOnData |= isRecursive(name);
            }
            if (!Character.isLetter(first)) {
                return "";
            }
            writes |= WRITING.contains(name);
            if (COMPOUND.contains(name)) {
                group.endItem();
                group.shared++;
            } else if (name.equals("select")) {
                group.shared += group.shared == 0 ? SELECT_LEVELS : 0;
            } else if (OPERATORS.contains(name)) {
                group.operators++;
            }
            return name;
        }

        private static boolean isRecursive(String name) {
            return RECURSIVE.contains(name) || RECURSIVE_PREFIXES.stream().anyMatch(name::startsWith);
        }

        private void close() {
            Group closed = group;
            if (outer.isEmpty()) {
                return;
            }
            group = outer.pop();
            int levels = closed.levels() + 1;
            if (closed.substituted) {
                group.shared += levels;
            } else {
                group.inner = Math.max(group.inner, levels);
            }
        }
    }
}
