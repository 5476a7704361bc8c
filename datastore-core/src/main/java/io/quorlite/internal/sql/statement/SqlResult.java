package io.quorlite.internal.sql.statement;

import org.jspecify.annotations.Nullable;

/**
 * The result of a statement.
 *
 * @param rows the result set; null if the statement has none
 * @param changes the number of rows that an {@code INSERT}, {@code UPDATE} or {@code DELETE} changed; otherwise 0
 * @param lastRowid the value of {@code last_insert_rowid()} after the statement
 * @param setsRowid whether the statement can change that value, which an insert into a table without rowids cannot
 */
public record SqlResult(@Nullable SqlRows rows, long changes, long lastRowid, boolean setsRowid) {
    /** Creates the result of a statement that inserts no row. */
    public SqlResult(@Nullable SqlRows rows, long changes, long lastRowid) {
        this(rows, changes, lastRowid, false);
    }
}
