package io.quorlite.internal.kvstore.table;

import io.quorlite.mvcc.KeyValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory copy of the history rows that clients may already read but that SQLite has not committed yet, so that
 * read connections cannot see them. The apply thread adds rows in revision order; readers use a {@link View}.
 */
public final class UnsavedRows {
    private static final int INITIAL_ROWS = 32;

    private long[] revisions = new long[INITIAL_ROWS];
    private KeyValue[] rows = new KeyValue[INITIAL_ROWS];
    private int count;

    void add(long packed, KeyValue kv) {
        if (count == rows.length) {
            revisions = Arrays.copyOf(revisions, 2 * count);
            rows = Arrays.copyOf(rows, 2 * count);
        }
        revisions[count] = packed;
        rows[count] = kv;
        count++;
    }

    /**
     * Forgets all rows after SQLite has committed them. Allocates new arrays, because a reader whose query started
     * before the commit still needs the old ones through its {@link View}.
     */
    public void clear() {
        if (count > 0) {
            revisions = new long[INITIAL_ROWS];
            rows = new KeyValue[INITIAL_ROWS];
            count = 0;
        }
    }

    /**
     * Returns a view of the current rows, which the caller must publish safely. Rows added later are outside the view.
     */
    public View view() {
        return count == 0 ? View.EMPTY : new View(revisions, rows, count);
    }

    /** An immutable view of the history rows that, at one moment, were applied but not yet committed in SQLite. */
    public static final class View {
        static final View EMPTY = new View(new long[0], new KeyValue[0], 0);

        private final long[] revisions;
        private final KeyValue[] rows;
        private final int count;

        private View(long[] revisions, KeyValue[] rows, int count) {
            this.revisions = revisions;
            this.rows = rows;
            this.count = count;
        }

        /**
         * Returns a row source that combines this view's in-memory rows with the rows that {@code stored} reads from
         * SQLite. {@code stored} must start its queries after this view became visible to readers, or they could miss
         * older rows.
         */
        public HistoryRows over(HistoryRowReader stored) {
            return count == 0 ? stored : new VisibleRows(this, stored);
        }

        /**
         * Returns the first row's main and sub revision, packed into one number, or {@link Long#MAX_VALUE} if the view
         * is empty.
         */
        long first() {
            return count == 0 ? Long.MAX_VALUE : revisions[0];
        }

        @Nullable KeyValue find(long packed) {
            int at = Arrays.binarySearch(revisions, 0, count, packed);
            return at < 0 ? null : rows[at];
        }

        /**
         * Visits this view's rows from revision {@code from} to {@code to} inclusive, until the visitor returns false.
         * Both revisions are packed: main and sub revision in one number.
         */
        void history(long from, long to, HistoryRowReader.HistoryVisitor visitor, Checksum checksum) {
            int found = Arrays.binarySearch(revisions, 0, count, from);
            for (int i = found < 0 ? -found - 1 : found; i < count && revisions[i] <= to; i++) {
                if (!visitor.row(HistoryRow.of(revisions[i], rows[i], checksum))) {
                    return;
                }
            }
        }
    }
}
