package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Results.Rows;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A cursor over the concatenated rows of one or more results, fetched page by page. */
final class RowCursor {
    /**
     * The row limit of a page if the application has set no fetch size. A member ends a page at about 1 MiB and counts
     * at least 32 bytes for a row, so a page never reaches this row limit before it reaches the byte limit.
     */
    private static final int PAGE_ROWS_MAX = 32_768;

    private static final @Nullable Object[] NO_ROW = {};
    private static final Page NO_PAGE = new Page(List.of(), Page.END);

    private final @Nullable TransactionState transactionState;
    private final Object owner;
    private final Iterator<Rows> following;
    private final long limit;
    private int fetchSize;
    private Page page = NO_PAGE;
    private int next; // index of the next row within the page
    private @Nullable Object[] row = NO_ROW;
    private long number; // 1-based number of the current row
    private boolean finished;

    /**
     * Creates a cursor that is positioned before the first row.
     *
     * @param transactionState the connection state through which further pages are fetched; null if there are no
     *     further pages
     * @param owner the JDBC statement whose {@code cancel()} can cancel a fetch
     * @param fetchSize the maximum number of rows in a page; 0 to let the database size pages by bytes
     * @param limit the maximum number of rows; 0 for no limit
     */
    RowCursor(
            @Nullable TransactionState transactionState, Object owner, List<Rows> results, int fetchSize, long limit) {
        this.transactionState = transactionState;
        this.owner = owner;
        this.following = results.iterator();
        if (!results.isEmpty() && !results.get(0).first().rows().isEmpty()) {
            row = results.get(0).first().rows().get(0);
        }
        this.fetchSize = fetchSize;
        this.limit = limit == 0 ? Long.MAX_VALUE : limit;
    }

    /**
     * Returns the number of rows to request in a page: {@code fetchSize}, or {@code PAGE_ROWS_MAX} if the application
     * has set no fetch size (0).
     */
    static int pageRows(int fetchSize) {
        return fetchSize == 0 ? PAGE_ROWS_MAX : fetchSize;
    }

    /** Advances to the next row. Returns false if there is none. */
    boolean next() throws SQLException {
        finished = finished || number >= limit || !hasNext();
        if (finished) {
            row = NO_ROW;
            return false;
        }
        row = page.rows().get(next++);
        number++;
        return true;
    }

    /** Returns whether another row follows the current one, fetching the next page if necessary. */
    boolean hasNext() throws SQLException {
        while (next >= page.rows().size()) {
            if (!page.last() && transactionState != null) {
                int rows = (int) Math.min(pageRows(fetchSize), Math.max(1, limit - number));
                page = transactionState.fetch(owner, page.cursor(), rows);
            } else if (following.hasNext()) {
                page = following.next().first();
            } else {
                return false;
            }
            next = 0;
        }
        return true;
    }

    /**
     * Returns the current row, or an empty array if there is none. As in sqlite-jdbc, returns the first row even before
     * {@link #next}.
     */
    @Nullable Object[] row() {
        return row;
    }

    /** Returns the 1-based number of the current row, or 0 if the cursor is not on a row. */
    long number() {
        return finished ? 0 : number;
    }

    boolean finished() {
        return finished;
    }

    long limit() {
        return limit;
    }

    int fetchSize() {
        return fetchSize;
    }

    void fetchSize(int rows) {
        fetchSize = rows;
    }

    void close() {
        finished = true;
        if (transactionState != null) {
            transactionState.discard(page.cursor());
            following.forEachRemaining(
                    rows -> transactionState.discard(rows.first().cursor()));
        }
        page = NO_PAGE;
        next = 0;
        row = NO_ROW;
    }
}
