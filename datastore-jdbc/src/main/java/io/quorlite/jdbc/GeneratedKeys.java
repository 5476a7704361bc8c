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
record GeneratedKeys(List<String> columns, boolean wanted) {
    static final GeneratedKeys NONE = new GeneratedKeys(List.of(), false);
    static final GeneratedKeys ROWIDS = new GeneratedKeys(List.of(), true);

    static GeneratedKeys of(String[] columns) {
        return new GeneratedKeys(List.of(columns), true);
    }

    /**
     * Returns the keys for a JDBC flag.
     *
     * @param flag {@code RETURN_GENERATED_KEYS} or {@code NO_GENERATED_KEYS}
     */
    static GeneratedKeys of(int flag) {
        return flag == Statement.RETURN_GENERATED_KEYS ? ROWIDS : NONE;
    }

    /** Returns whether {@link #withReturning} appends a {@code RETURNING} clause to {@code sql}. */
    boolean addsReturning(String sql) {
        if (columns.isEmpty()) {
            return false;
        }
        List<SqlText> statements = SqlText.split(sql);
        return statements.size() == 1
                && statements.get(0).changesRows()
                && !statements.get(0).returning();
    }

    /** Returns {@code sql} with a {@code RETURNING} clause for the key columns, if one applies. */
    String withReturning(String sql) {
        return addsReturning(sql)
                ? SqlText.split(sql).get(0).sql()
                        + columns.stream()
                                .map(GeneratedKeys::quoted)
                                .collect(Collectors.joining(", ", " RETURNING ", ""))
                : sql;
    }

    /** Quotes an SQL identifier. */
    static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
