package io.quorlite.internal.kvstore.table;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All history rows that a reader may see: those in SQLite, followed by the newer {@link UnsavedRows} that are still
 * only in memory. A row that SQLite commits during the read is identical in both places. Not thread-safe.
 */
final class VisibleRows implements HistoryRows {
    private final UnsavedRows.View unsaved;
    private final HistoryRowReader stored;
    private final Checksum checksum = new Checksum();
    private boolean stopped;

    VisibleRows(UnsavedRows.View unsaved, HistoryRowReader stored) {
        this.unsaved = unsaved;
        this.stored = stored;
    }

    @Override
    public @Nullable KeyValue row(Bytes key, long packed, boolean withValue) {
        KeyValue kv = unsaved.find(packed);
        if (kv == null) {
            return stored.row(key, packed, withValue);
        }
        return withValue ? kv : kv.withoutValue();
    }

    @Override
    public void rows(List<HistoryRowReader.Location> wanted, boolean withValues, @Nullable KeyValue[] found) {
        stored.rows(wanted, withValues, found);
        for (int i = 0; i < wanted.size(); i++) {
            KeyValue kv = found[i] == null ? unsaved.find(wanted.get(i).packed()) : null;
            if (kv != null) {
                found[i] = withValues ? kv : kv.withoutValue();
            }
        }
    }

    @Override
    public void history(long from, long to, HistoryRowReader.HistoryVisitor visitor) {
        stopped = false;
        if (from < unsaved.first()) {
            stored.history(from, Math.min(to, unsaved.first() - 1), row -> {
                stopped = !visitor.row(row);
                return !stopped;
            });
        }
        if (!stopped) {
            unsaved.history(from, to, visitor, checksum);
        }
    }
}
