package io.quorlite.history;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rows of the history, as one read finds them. Not thread-safe. */
interface HistoryRows {
    /** The version of {@code key} at {@code packed}, or null where there is no such row. */
    @Nullable KeyValue row(Bytes key, long packed, boolean withValue);

    /**
     * Fetches {@code wanted} into {@code found}, in the same order; a row is left null if it does not exist, or if the rows before it were large.
     * {@code found} has room for {@link RowReader#FETCH_MAX}.
     */
    void rows(List<RowReader.Location> wanted, boolean withValues, @Nullable KeyValue[] found);

    /**
     * Visits the rows from packed revision {@code from} to {@code to}, both included, until the visitor returns false.
     */
    void history(long from, long to, RowReader.HistoryVisitor visitor);
}
