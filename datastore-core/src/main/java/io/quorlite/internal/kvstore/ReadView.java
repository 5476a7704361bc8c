package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.index.RowCache;
import io.quorlite.internal.kvstore.table.HistoryRows;
import io.quorlite.internal.kvstore.table.KeyReads;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.KeyState;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the key space at the revision that was visible when the read began. Not thread-safe.
 *
 * <p>Consistency depends on this order: the reader takes the store's current revision, looks up keys in the in-memory
 * index at that revision, and then fetches their rows. Its SQLite queries start after that revision became visible, and
 * therefore find all those rows.
 *
 * <p>A concurrent compaction removes only index entries and rows that are not needed at or after the compacted
 * revision, and it publishes that revision before it removes any. A read is therefore valid if, after it finishes, the
 * compacted revision is not above the revision that it read.
 */
final class ReadView implements KeySpace {
    private final StorePosition position;
    private final Supplier<StorePosition> published;
    private final KeyReads reads;

    /**
     * Creates a view at the revision of {@code position}.
     *
     * @param published supplies the store's latest revisions, to detect a concurrent compaction
     * @param rows the source of rows that are not cached; null to read only from memory
     */
    ReadView(
            StorePosition position,
            Supplier<StorePosition> published,
            KeyIndex index,
            RowCache cache,
            @Nullable HistoryRows rows) {
        this.position = position;
        this.published = published;
        this.reads = new KeyReads(index, cache, rows, this::check);
    }

    @Override
    public long currentRevision() {
        return position.revision();
    }

    @Override
    public long compactRevision() {
        return position.compactRevision();
    }

    @Override
    public long count(KeyRange range, long revision) {
        return reads.count(range, visible(revision));
    }

    @Override
    public void scan(KeyRange range, long revision, boolean values, RowVisitor visitor) {
        reads.scan(range, visible(revision), values, visitor);
    }

    @Override
    public @Nullable KeyValue get(Bytes key, long revision) {
        return reads.get(key, visible(revision));
    }

    /** Caps {@code revision} at this view's revision, which also resolves {@link KeySpace#LATEST}. */
    private long visible(long revision) {
        return Math.min(revision, position.revision());
    }

    private void check(long revision) {
        long compacted = published.get().compactRevision();
        if (compacted <= revision) {
            return;
        }
        if (revision == position.revision()) {
            throw new OvertakenException();
        }
        throw new MvccException(
                MvccException.Kind.COMPACTED, "revision " + revision + " is below the compacted revision " + compacted);
    }

    @Override
    public @Nullable KeyState latest(Bytes key) {
        throw writersOnly();
    }

    @Override
    public void append(Revision revision, KeyValue kv) {
        throw writersOnly();
    }

    @Override
    public void complete(long main) {
        throw writersOnly();
    }

    @Override
    public void compact(long revision) {
        throw writersOnly();
    }

    private static UnsupportedOperationException writersOnly() {
        return new UnsupportedOperationException("this view of the key space is read-only");
    }

    /** Thrown if a compaction passed the view's revision during the read. The caller must retry with a new view. */
    static final class OvertakenException extends RuntimeException {
        private static final long serialVersionUID = 1;

        OvertakenException() {
            super("the revision was compacted during the read", null, false, false);
        }
    }
}
