package io.quorlite.jdbc;

import io.quorlite.jdbc.session.SqlText;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The columns that {@code getGeneratedKeys()} should return. Named columns are fetched with {@code RETURNING}, which
 * works for any default value and for every row. Without names, the key is SQLite's rowid.
 *
 * @param wanted whether the application requested generated keys
 */
record Keys(List<String> columns, boolean wanted) {
    static final Keys NONE = new Keys(List.of(), false);
    static final Keys ROWIDS = new Keys(List.of(), true);

    static Keys of(String[] columns) {
        return new Keys(List.of(columns), true);
    }

    /**
     * Returns the keys for a JDBC flag.
     *
     * @param flag {@code RETURN_GENERATED_KEYS} or {@code NO_GENERATED_KEYS}
     */
    static Keys of(int flag) {
        return flag == Statement.RETURN_GENERATED_KEYS ? ROWIDS : NONE;
    }

    /** Returns whether {@link #in} appends a {@code RETURNING} clause to {@code sql}. */
    boolean returned(String sql) {
        if (columns.isEmpty()) {
            return false;
        }
        List<SqlText> statements = SqlText.split(sql);
        return statements.size() == 1
                && statements.get(0).changesRows()
                && !statements.get(0).returning();
    }

    /** Returns {@code sql} with a {@code RETURNING} clause for the key columns, if one applies. */
    String in(String sql) {
        return returned(sql)
                ? SqlText.split(sql).get(0).sql()
                        + columns.stream().map(Keys::quoted).collect(Collectors.joining(", ", " RETURNING ", ""))
                : sql;
    }

    /** Quotes an SQL identifier. */
    static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
