package io.quorlite.jdbc.session.internal;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A statement {@code INSERT INTO t VALUES (...), ...} whose values are constants, as in a dump. The shell merges such
 * statements, and the server classifies them without analyzing each row.
 *
 * @param table the table's name, without quotes
 * @param rowsStart the offset of the first row's parenthesis
 * @param width the number of values in each row
 * @param literal whether all values are literals; otherwise some use the functions with which dumps write text
 */
public record ConstantInsert(String table, int rowsStart, int width, boolean literal) {
    private static final Set<String> TEXT_WORDS = Set.of("CAST", "AS", "TEXT", "REPLACE", "CHAR", "UNISTR");

    /** Returns null for any other statement. The values are not validated, so SQLite may still reject the statement. */
    public static @Nullable ConstantInsert parse(String sql) {
        SqlTokens tokens = new SqlTokens(sql);
        if (!nextIs(tokens, "INSERT") || !nextIs(tokens, "INTO") || !tokens.next()) {
            return null;
        }
        String table = tokens.name();
        if (tokens.next() && tokens.is('(')) {
            while (tokens.next() && !tokens.is(')')) {
                // the columns
            }
            tokens.next();
        }
        return tokens.start() < sql.length() && tokens.word().equals("VALUES") && tokens.next()
                ? rows(sql, tokens, table)
                : null;
    }

    private static boolean nextIs(SqlTokens tokens, String word) {
        return tokens.next() && tokens.word().equals(word);
    }

    private static @Nullable ConstantInsert rows(String sql, SqlTokens tokens, String table) {
        int start = tokens.start();
        int width = 0;
        boolean literal = true;
        do {
            int values = 1;
            int depth = tokens.is('(') ? 1 : 0;
            int previous = tokens.start();
            for (boolean afterName = false; depth > 0 && tokens.next(); ) {
                char first = sql.charAt(tokens.start());
                boolean name = Character.isLetter(first) && !isLiteralWord(sql, tokens);
                if (name ? !TEXT_WORDS.contains(tokens.word()) : !mayFollow(sql, tokens.start(), previous, afterName)) {
                    return null;
                }
                previous = tokens.start();
                literal &= !name;
                afterName = name;
                depth += first == '(' ? 1 : first == ')' ? -1 : 0;
                values += first == ',' && depth == 1 ? 1 : 0;
            }
            if (!tokens.is(')') || depth > 0 || (width > 0 && values != width)) {
                return null;
            }
            width = values;
            if (!tokens.next()) {
                return new ConstantInsert(table, start, width, literal);
            }
        } while (tokens.is(',') && tokens.next());
        return null;
    }

    /** Returns whether a token that is no name can continue a value. Operators could make a deep expression. */
    private static boolean mayFollow(String sql, int at, int previous, boolean afterName) {
        char first = sql.charAt(at);
        char before = sql.charAt(previous);
        return switch (first) {
            case '(' -> afterName;
            case '-', '+' ->
                before == '('
                        || before == ','
                        || (Character.isDigit(before) && Character.toLowerCase(sql.charAt(at - 1)) == 'e');
            default ->
                first == '\'' || first == ',' || first == ')' || first == '.' || Character.isLetterOrDigit(first);
        };
    }

    /** Returns whether the current word is {@code NULL}, or the prefix of a BLOB literal. */
    private static boolean isLiteralWord(String sql, SqlTokens tokens) {
        return ((tokens.is('x') || tokens.is('X')) && sql.startsWith("'", tokens.end()))
                || tokens.word().equals("NULL");
    }

    /** Returns the statement with one row of parameters in place of the rows of {@code sql}. */
    public String template(String sql) {
        return sql.substring(0, rowsStart) + "(?" + ",?".repeat(width - 1) + ")";
    }
}
