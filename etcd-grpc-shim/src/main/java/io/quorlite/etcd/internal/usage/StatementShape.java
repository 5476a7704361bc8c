package io.quorlite.etcd.internal.usage;

import io.quorlite.jdbc.session.internal.SqlTokens;
import io.quorlite.mvcc.Bytes;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Derives the <em>shape</em> of an SQL string: its first statement on one line, without comments, and with a question
 * mark for everything that may be a value. Thread-safe.
 */
final class StatementShape {
    static final int CHARS_MAX = 240;

    /** The keywords after which SQLite reads double-quoted text as a name. Elsewhere it may read it as a string. */
    private static final Set<String> BEFORE_NAME = Set.of("FROM", "JOIN", "INTO", "UPDATE", "TABLE", "INDEX", "AS");

    private static final Set<String> VERBS = Set.of(("ALTER ANALYZE BEGIN COMMIT CREATE DELETE DROP END EXPLAIN INSERT"
                    + " PRAGMA REINDEX RELEASE REPLACE ROLLBACK SAVEPOINT SELECT UPDATE VACUUM VALUES WITH")
            .split(" "));
    /**
     * Matches the run of question marks that results from masking a literal of several tokens, such as {@code 1.5} or
     * {@code x'00'}. The run is collapsed to one question mark.
     */
    private static final Pattern LITERAL = Pattern.compile("\\?(\\.?\\?)+");

    private static final Pattern LIST = Pattern.compile("\\?(, ?\\?){2,}");

    private static final int CACHED_CHARS_MAX = 1_024;
    /** Recent shapes by the hash of their SQL. Unsynchronized, which is safe because the entries are immutable. */
    private static final @Nullable Cached[] CACHE = new Cached[128];

    private record Cached(String sql, String shape) {}

    private StatementShape() {}

    /**
     * Returns only the first keyword of an SQL string that may be invalid. The rest is omitted, because a stray quote
     * could make a literal's content look like identifiers, which are not masked.
     */
    static String verbOf(String sql) {
        SqlTokens tokens = new SqlTokens(sql);
        return tokens.next() && VERBS.contains(tokens.word()) ? tokens.word() + " ..." : "...";
    }

    /** Returns the shape of a valid SQL string. */
    static String of(String sql) {
        if (sql.length() > CACHED_CHARS_MAX) {
            return derive(sql);
        }
        int slot = sql.hashCode() & (CACHE.length - 1);
        Cached cached = CACHE[slot];
        if (cached == null || !cached.sql().equals(sql)) {
            cached = new Cached(sql, derive(sql));
            CACHE[slot] = cached;
        }
        return cached.shape();
    }

    private static String derive(String sql) {
        StringBuilder shape = new StringBuilder();
        SqlTokens tokens = new SqlTokens(sql);
        String previous = "";
        boolean expectsName = false;
        boolean hidesArguments = false;
        int end = 0;
        while (tokens.next()) {
            if (shape.length() >= CHARS_MAX || previous.equals(";") || (hidesArguments && takesArgument(tokens))) {
                shape.append(" ...");
                break;
            }
            char first = sql.charAt(tokens.start());
            String word = tokens.word();
            shape.append(tokens.start() > end && !shape.isEmpty() ? " " : "");
            end = tokens.end();
            boolean value = first == '\''
                    || (first >= '0' && first <= '9')
                    || (word.equals("X") && sql.startsWith("'", end))
                    || word.equals("TRUE")
                    || word.equals("FALSE")
                    || (first == '"' && !expectsName && !sql.startsWith(".", end))
                    || (previous.equals("DEFAULT") && first != '(' && !word.equals("VALUES"))
                    || (previous.equals(".")
                            && shape.toString().endsWith("?.")); // also mask the "e5" of a number such as 1.e5
            if (value) {
                shape.append('?');
            } else if (first != ';') {
                shape.append(sql, tokens.start(), Math.min(end, tokens.start() + CHARS_MAX));
            }
            hidesArguments |= previous.isEmpty() && (word.equals("PRAGMA") || word.equals("VACUUM"));
            // In IS DISTINCT FROM, an expression follows the keyword.
            expectsName = first == '.' || (BEFORE_NAME.contains(word) && !previous.equals("DISTINCT"));
            previous = word.isEmpty() ? String.valueOf(first) : word;
        }
        String text = LIST.matcher(LITERAL.matcher(shape).replaceAll("?")).replaceAll("?, ...");
        boolean plain = text.length() <= CHARS_MAX && text.chars().allMatch(c -> c >= ' ' && c <= '~' && c != '\\');
        return plain ? text : Bytes.utf8(text).toString(); // escapes and shortens the text
    }

    /** Returns whether the token precedes the argument of a PRAGMA or VACUUM, in which a bare word is a value. */
    private static boolean takesArgument(SqlTokens tokens) {
        return tokens.is('=') || tokens.is('(') || tokens.word().equals("INTO");
    }
}
