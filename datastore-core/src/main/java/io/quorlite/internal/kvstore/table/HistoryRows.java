package io.quorlite.internal.kvstore.table;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Access to history rows for one read operation. Not thread-safe. */
public interface HistoryRows {
    /**
     * Returns one version of {@code key}, or null if there is no such row.
     *
     * @param packed the version's main and sub revision, packed into one number
     */
    @Nullable KeyValue row(Bytes key, long packed, boolean withValue);

    /**
     * Fetches the rows {@code wanted} into {@code found}, in the same order. An element is left null if its row does
     * not exist, or if the query reached its byte limit first. {@code found} must have a length of at least
     * {@link HistoryRowReader#FETCH_MAX}.
     */
    void rows(List<HistoryRowReader.Location> wanted, boolean withValues, @Nullable KeyValue[] found);

    /**
     * Visits the rows from revision {@code from} to {@code to} inclusive, until the visitor returns false. Both
     * revisions are packed: main and sub revision in one number.
     */
    void history(long from, long to, HistoryRowReader.HistoryVisitor visitor);
}
