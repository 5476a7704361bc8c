package io.quorlite.jdbc.session;

import org.jspecify.annotations.Nullable;

/**
 * A result column. SQLite knows the type, table and constraints only for a column that is selected directly from a
 * table.
 *
 * @param label the column's name or alias in the statement
 * @param declaredType the type in the table's definition, for example {@code VARCHAR(20)}; null for an expression or an
 *     untyped column
 * @param table the source table; null for an expression
 * @param notNull whether the column is declared {@code NOT NULL}
 * @param autoIncrement whether the column is declared {@code AUTOINCREMENT}
 */
public record Column(
        String label,
        @Nullable String declaredType,
        @Nullable String table,
        boolean notNull,
        boolean autoIncrement) {}
