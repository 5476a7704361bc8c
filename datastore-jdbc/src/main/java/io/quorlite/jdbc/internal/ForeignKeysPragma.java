package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.SqlTokens;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code PRAGMA foreign_keys} statement. The driver handles this pragma itself, because it changes a setting
 * of the connection rather than the database. SQL dumps, and migrations that rebuild a table, begin with this pragma.
 *
 * @param wanted the value to set; null if the pragma only queries the setting
 */
record ForeignKeysPragma(@Nullable Boolean wanted) {
    private static final String NAME = "foreign_keys";
    private static final int TOKENS_MAX = 6; // PRAGMA main.foreign_keys = ON
    private static final Set<String> ON = Set.of("on", "yes", "true");

    /** Returns whether any of the statements may be a {@code PRAGMA foreign_keys}. */
    static boolean isIn(List<SqlText> texts) {
        for (SqlText text : texts) {
            if (text.verb().equals("PRAGMA")
                    && text.sql().toLowerCase(Locale.ROOT).contains(NAME)) {
                return true;
            }
        }
        return false;
    }

    /** Parses a {@code PRAGMA foreign_keys} statement. Returns null for any other statement. */
    static @Nullable ForeignKeysPragma of(SqlText text) {
        List<String> tokens = SqlTokens.first(text.sql(), TOKENS_MAX);
        int name = tokens.size() > 2 && tokens.get(2).equals(".") ? 3 : 1;
        if (!text.verb().equals("PRAGMA")
                || tokens.size() <= name
                || !SqlTokens.unquoted(tokens.get(name)).equalsIgnoreCase(NAME)) {
            return null;
        }
        return new ForeignKeysPragma(tokens.size() > name + 2 ? isOn(tokens.get(name + 2)) : null);
    }

    private static boolean isOn(String token) {
        String value = SqlTokens.unquoted(token).toLowerCase(Locale.ROOT);
        return ON.contains(value) || value.matches("0*[1-9]\\d*");
    }

    /**
     * Returns the result that SQLite would return for this pragma: one row with the setting for a query, and no rows
     * for an assignment.
     *
     * @param enforced whether foreign keys are currently enforced
     */
    Result result(boolean enforced) {
        if (wanted != null) {
            return new Result(null, 0, null);
        }
        List<@Nullable Object[]> row = List.<@Nullable Object[]>of(new Object[] {enforced ? 1L : 0L});
        return new Result(
                new Rows(List.of(new Column(NAME, null, null, false, false)), new Page(row, Page.END)), 0, null);
    }
}
