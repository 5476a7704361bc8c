package io.quorlite.internal.sql.session;

import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.RowSink;
import io.quorlite.internal.sql.statement.SqlRows;
import io.quorlite.internal.sql.statement.UnreadRows;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.SessionException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A session's open cursors: result sets that the client has not read to the end. Not thread-safe. */
final class OpenCursors {
    static final int MAX = 100;

    /**
     * The maximum number of cursors that stay open after their transaction. The limit bounds the cost of a client that
     * never closes its result sets.
     */
    static final int HELD_MAX = 16;

    /** The approximate maximum size of a page of rows. A page has at least one row, however large. */
    static final long PAGE_BYTES = 1 << 20;

    /** Reads further rows of an open query from SQLite. */
    interface RowFetcher {
        List<@Nullable Object[]> read(UnreadRows rows, int rowsMax, long bytesMax) throws SqlFailure;
    }

    /**
     * The rows of a result set that the client has not fetched yet.
     *
     * @param rows the buffered rows, which come first
     * @param unread the rows not yet read from SQLite; null if there are none
     * @param ofTransaction whether the cursor was opened in the current transaction
     * @param bytes the heap size of all rows that were buffered; {@code rows} is a sublist, so rows already fetched
     *     stay in memory too
     */
    private record Cursor(
            List<@Nullable Object[]> rows, @Nullable UnreadRows unread, boolean ofTransaction, long bytes) {
        boolean isEmpty() {
            return rows.isEmpty() && unread == null;
        }

        void close() {
            if (unread != null) {
                unread.close();
            }
        }
    }

    private final RowFetcher reading;
    private final Map<Long, Cursor> open = new HashMap<>();
    private final TreeSet<Long> held = new TreeSet<>(); // the cursors whose transaction has ended
    private long last;

    OpenCursors(RowFetcher reading) {
        this.reading = reading;
    }

    /** Returns the first page of a result, and opens a cursor if more rows remain. */
    Page open(SqlRows result, int pageRows, boolean ofTransaction) throws SessionException {
        List<@Nullable Object[]> rows = result.rows();
        int end = pageEnd(rows, pageRows);
        if (end == rows.size() && result.unread() == null) {
            return new Page(rows, Page.END);
        }
        Cursor rest = new Cursor(
                rows.subList(end, rows.size()),
                result.unread(),
                ofTransaction,
                rows.stream()
                        .mapToLong(row -> RowSink.VALUE_BYTES + RowSink.bytes(row))
                        .sum());
        held.retainAll(open.keySet());
        if (open.size() - held.size() >= MAX) {
            rest.close();
            throw new SessionException(
                    Condition.TOO_LARGE,
                    "too many open result sets: the limit is " + MAX
                            + " per connection; close some, or read them to the end");
        }
        open.put(++last, rest);
        return new Page(rows.subList(0, end), last);
    }

    private static int pageEnd(List<@Nullable Object[]> rows, int pageRows) {
        int end = 0;
        for (long bytes = 0; end < Math.min(rows.size(), pageRows) && bytes < PAGE_BYTES; end++) {
            bytes += RowSink.bytes(rows.get(end));
        }
        return end;
    }

    Page fetch(long cursor, int pageRows) throws SessionException, SqlFailure {
        Cursor rest = open.remove(cursor);
        if (rest == null || rest.unread != null && rest.unread.isClosed()) {
            throw new SessionException(
                    Condition.CURSOR_ENDED,
                    "the result set is closed: its transaction failed, it was idle for too long, it kept the WAL above its limit, or more than "
                            + HELD_MAX + " result sets were left open after their transactions");
        }
        if (rest.rows.isEmpty() && rest.unread != null) {
            List<@Nullable Object[]> rows = reading.read(rest.unread, pageRows, PAGE_BYTES);
            return page(
                    cursor,
                    rows,
                    new Cursor(List.of(), rest.unread.isAtEnd() ? null : rest.unread, rest.ofTransaction, 0));
        }
        int end = pageEnd(rest.rows, pageRows);
        return page(
                cursor,
                rest.rows.subList(0, end),
                new Cursor(rest.rows.subList(end, rest.rows.size()), rest.unread, rest.ofTransaction, rest.bytes));
    }

    private Page page(long cursor, List<@Nullable Object[]> rows, Cursor rest) {
        if (rest.isEmpty()) {
            return new Page(rows, Page.END);
        }
        open.put(cursor, rest);
        return new Page(rows, cursor);
    }

    void discard(long cursor) {
        Cursor rest = open.remove(cursor);
        if (rest != null) {
            rest.close();
        }
    }

    /**
     * Detaches the fully buffered cursors from their transaction, so that they stay open after it ends. Used if one
     * request began and ended the transaction, so that the client has had no chance to read the results.
     */
    void outliveTransaction() {
        open.replaceAll((cursor, rest) -> rest.unread == null ? new Cursor(rest.rows, null, false, rest.bytes) : rest);
    }

    /**
     * Detaches the cursors of the transaction that has just ended.
     *
     * @param keep whether they stay open; false if a failure ended the transaction, which may then have read
     *     uncommitted rows
     */
    void endOfTransaction(boolean keep) {
        if (open.isEmpty()) {
            return;
        }
        Map.copyOf(open).forEach((cursor, rest) -> {
            if (rest.ofTransaction && keep) {
                open.put(cursor, new Cursor(rest.rows, rest.unread, false, rest.bytes));
                held.add(cursor);
            } else if (rest.ofTransaction) {
                discard(cursor);
            }
        });
        held.retainAll(open.keySet());
        while (held.size() > HELD_MAX) {
            discard(Objects.requireNonNull(held.pollFirst()));
        }
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Returns about how much heap the unread rows take. */
    long bytes() {
        long bytes = 0;
        for (Cursor rest : open.values()) {
            bytes += rest.bytes + (rest.unread == null ? 0 : rest.unread.heldBytes());
        }
        return bytes;
    }

    void clear() {
        open.values().forEach(Cursor::close);
        open.clear();
    }
}
