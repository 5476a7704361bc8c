package io.quorlite.internal.sql.statement;

import io.quorlite.jdbc.session.Column;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A statement's result set.
 *
 * @param rows the buffered rows; each value is null or a {@link Long}, {@link Double}, {@link String} or {@code byte[]}
 * @param unread the remaining rows, which must be read to the end or closed; null if {@code rows} is complete
 */
public record SqlRows(
        List<Column> columns,
        List<@Nullable Object[]> rows,
        @Nullable UnreadRows unread) {}
