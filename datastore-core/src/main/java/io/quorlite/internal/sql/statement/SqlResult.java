package io.quorlite.internal.sql.statement;

import org.jspecify.annotations.Nullable;

/**
 * The result of a statement.
 *
 * @param rows the result set; null if the statement has none
 * @param changes the number of rows that an {@code INSERT}, {@code UPDATE} or {@code DELETE} changed; otherwise 0
 * @param lastRowid the value of {@code last_insert_rowid()} after the statement
 */
public record SqlResult(@Nullable SqlRows rows, long changes, long lastRowid) {}
