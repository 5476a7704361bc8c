package io.quorlite.jdbc.session;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of result rows.
 *
 * @param rows the rows, with one value for each column, in SQLite's storage classes (see {@link Session})
 * @param cursor the cursor to pass to {@link Session#fetch}, or {@link #END} if no rows remain. A cursor closes after
 *     its last row, on {@link Session#discard}, with the session, or if a failure ends its transaction
 */
public record Page(List<@Nullable Object[]> rows, long cursor) {
    /** The cursor value of a result's last page. */
    public static final long END = 0;

    /** Returns whether this is the result's last page. */
    public boolean last() {
        return cursor == END;
    }
}
