package io.quorlite.jdbc.session.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One statement of an SQL string that may contain several. sqlite-jdbc runs only the first statement and does not
 * report where it ended, so {@link SqlSplitter} splits the string. Neither class is a full SQL parser.
 *
 * @param sql the statement without its semicolon and surrounding comments
 * @param verb the statement's first keyword in upper case; for {@code WITH}, the keyword of the main statement
 * @param returning whether the statement has a {@code RETURNING} clause
 */
public record SqlText(String sql, String verb, boolean returning) {
    private static final Set<String> READING = Set.of("SELECT", "VALUES", "EXPLAIN");

    private static final String OPTIMIZE = "optimize";

    private static final SqlTextCache KNOWN = new SqlTextCache(SqlText::splitUncached);

    /** Matches the read-only pragmas that describe or check the schema. */
    private static final Pattern INTROSPECTION_PRAGMA =
            Pattern.compile("^pragma\\s+(\\w+\\.)?\\w+_(x?info|list|check)\\b", Pattern.CASE_INSENSITIVE);

    /** Returns whether this is an {@code INSERT} or {@code REPLACE}, which may change {@code last_insert_rowid()}. */
    public boolean inserts() {
        return verb.equals("INSERT") || verb.equals("REPLACE");
    }

    /** Returns whether the statement modifies rows, and so could have a {@code RETURNING} clause. */
    public boolean changesRows() {
        return inserts() || verb.equals("UPDATE") || verb.equals("DELETE");
    }

    /**
     * Returns whether the statement is read-only, judging by its keywords. Never returns true for a statement that
     * writes.
     */
    public boolean onlyReads() {
        return READING.contains(verb) && !namesOptimize(sql)
                || verb.equals("PRAGMA") && INTROSPECTION_PRAGMA.matcher(sql).find();
    }

    /**
     * Returns whether a statement names FTS's {@code optimize()} or the table {@code pragma_optimize}. A query that
     * uses either of them may write to the database.
     */
    public static boolean namesOptimize(String sql) {
        if (!containsOptimize(sql)) {
            return false;
        }
        boolean afterFunction = false;
        for (SqlTokens tokens = new SqlTokens(sql); tokens.next(); ) {
            if (afterFunction && tokens.is('(') || tokens.name().equalsIgnoreCase("pragma_" + OPTIMIZE)) {
                return true;
            }
            afterFunction = tokens.name().equalsIgnoreCase(OPTIMIZE);
        }
        return false;
    }

    /**
     * Returns whether {@code sql} contains "optimize" in any case. For speed, it searches for the rare letter z first,
     * because a follower calls this method for every query.
     */
    private static boolean containsOptimize(String sql) {
        int offset = OPTIMIZE.indexOf('z');
        for (int i = offset; i < sql.length(); i++) {
            char letter = sql.charAt(i);
            if ((letter == 'z' || letter == 'Z')
                    && sql.regionMatches(true, i - offset, OPTIMIZE, 0, OPTIMIZE.length())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the statement calls {@code last_insert_rowid()}, whose value is known only to the session that
     * performed the insert.
     */
    public boolean asksForRowid() {
        return calls(Set.of("LAST_INSERT_ROWID"));
    }

    /**
     * Returns whether the statement calls {@code changes()} or {@code total_changes()}, whose values are known only to
     * the session that performed the writes.
     */
    public boolean asksForChanges() {
        return calls(Set.of("CHANGES", "TOTAL_CHANGES"));
    }

    /**
     * Returns whether the statement may read {@code data_version}, which ignores the commits of the session that
     * performed the writes.
     */
    public boolean asksForDataVersion() {
        return sql.toLowerCase(Locale.ROOT).contains("pragma_data_version");
    }

    private boolean calls(Set<String> functions) {
        SqlTokens tokens = new SqlTokens(sql);
        boolean named = false;
        while (tokens.next()) {
            if (named && tokens.is('(')) {
                return true;
            }
            named = functions.contains(tokens.name().toUpperCase(Locale.ROOT));
        }
        return false;
    }

    /** Returns whether this is a {@code COMMIT} or {@code END}. */
    public boolean commits() {
        return verb.equals("COMMIT") || verb.equals("END");
    }

    /** Returns whether this is a {@code ROLLBACK} of the whole transaction, as opposed to {@code ROLLBACK TO}. */
    public boolean rollsBack() {
        if (!verb.equals("ROLLBACK")) {
            return false;
        }
        SqlTokens tokens = new SqlTokens(sql);
        boolean whole = true;
        while (whole && tokens.next()) {
            whole = !tokens.word().equals("TO");
        }
        return whole;
    }

    /** Splits an SQL string into statements. Returns an empty list if it has only whitespace and comments. */
    public static List<SqlText> split(String text) {
        return KNOWN.statements(text);
    }

    private static List<SqlText> splitUncached(String text) {
        List<SqlText> found = new ArrayList<>();
        SqlSplitter splitter = new SqlSplitter(found::add);
        splitter.add(text);
        splitter.end();
        return List.copyOf(found);
    }
}
