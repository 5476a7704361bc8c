package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.table.HistoryRow;
import io.quorlite.internal.kvstore.table.HistoryRows;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one batch of events from the history table, for watches that are catching up. Main and sub revisions have no
 * gaps above the compacted revision, so a missing row is detected unless it was the last of its main revision. Single
 * use, not thread-safe.
 *
 * <p>The compacted revision itself may have no rows: a restore skips to a revision that no transaction wrote, and
 * etcd's compaction can remove a tombstone at that revision.
 *
 * <p>If the transaction at the compacted revision wrote a key twice, compaction keeps only the newer version. As in
 * etcd, a watch that starts at that revision receives only the newer version, even if the older row has not been
 * physically deleted yet.
 */
final class HistoryReader {
    /**
     * The number of scanned history rows after which a batch of events ends, even if few of the rows belong to watched
     * keys.
     */
    private static final int ROWS_MAX = 20_000;

    private final KeyIndex index;
    private final HistoryRows rows;
    private final Supplier<StorePosition> published;
    private final Predicate<Bytes> wanted;
    private final boolean prevKv;
    private final int revisionsMax;
    private final long bytesMax;

    private final List<KeyEvent> events = new ArrayList<>();

    /**
     * The packed (main and sub) revision of the last row read. Before the first row, the highest possible packed
     * revision below the requested range.
     */
    private long last;

    private int revisions;
    private long bytes;
    private long scanned;
    private boolean stopped;

    HistoryReader(
            KeyIndex index,
            HistoryRows rows,
            Supplier<StorePosition> published,
            Predicate<Bytes> wanted,
            boolean prevKv,
            int revisionsMax,
            long bytesMax) {
        this.index = index;
        this.rows = rows;
        this.published = published;
        this.wanted = wanted;
        this.prevKv = prevKv;
        this.revisionsMax = revisionsMax;
        this.bytesMax = bytesMax;
    }

    /**
     * Reads the events of the main revisions {@code from} to {@code to} inclusive, or as many as the batch limits
     * allow. Both revisions must already be visible to readers.
     */
    HistoryBatch read(long from, long to) {
        long first = Math.max(from, 2); // an empty store is at revision 1, which has no rows
        if (first > to) {
            return new HistoryBatch(List.of(), Math.max(from, to + 1));
        }
        last = Revision.lastOf(first - 1);
        rows.history(Revision.firstOf(first), Revision.lastOf(to), row -> accept(row, from));
        // Check after reading: a compaction during the read could have removed rows.
        boolean fromCompacted = requireNotCompacted(from) == from;
        long read = Math.max(Revision.mainOf(last), fromCompacted ? from : 0);
        if (!stopped && read != to) {
            throw HistoryRow.missing(Revision.firstOf(read + 1));
        }
        return new HistoryBatch(events, read + 1);
    }

    private boolean accept(HistoryRow row, long from) {
        long packed = row.packed();
        boolean newRevision = Revision.mainOf(packed) != Revision.mainOf(last);
        if (!isNext(packed, newRevision) && !isGapInCompactedRevision(packed, from)) {
            throw HistoryRow.missing(newRevision ? Revision.firstOf(Revision.mainOf(last) + 1) : last + 1);
        }
        if (newRevision && scanned > 0 && isBatchFull()) {
            stopped = true;
            return false;
        }
        if (wanted.test(row.head().key()) && !isSuperseded(row, from)) {
            add(row);
        }
        scanned++;
        last = packed;
        return true;
    }

    /**
     * Returns whether the row at the packed revision {@code packed} follows the last row read without a gap: it has the
     * next sub revision or, if {@code newRevision}, is the first row of the next main revision.
     */
    private boolean isNext(long packed, boolean newRevision) {
        return newRevision ? packed == Revision.firstOf(Revision.mainOf(last) + 1) : packed == last + 1;
    }

    /**
     * Returns whether a gap before the row at {@code packed} is legitimate, because the read starts at the compacted
     * revision and only rows of that revision are missing.
     *
     * @throws MvccException if {@code from} has been compacted since the read began
     */
    private boolean isGapInCompactedRevision(long packed, long from) {
        return requireNotCompacted(from) == from && packed <= Revision.firstOf(from + 1);
    }

    /**
     * Returns whether compaction has made {@code row} obsolete, although it is not deleted yet: the row is in the
     * compacted revision {@code from}, and the same transaction wrote its key again.
     */
    private boolean isSuperseded(HistoryRow row, long from) {
        return Revision.mainOf(row.packed()) == from
                && published.get().compactRevision() == from
                && Math.abs(index.floor(row.head().key(), KeyIndex.limitOf(from))) != row.packed();
    }

    private boolean isBatchFull() {
        return revisions >= revisionsMax || bytes >= bytesMax || scanned >= ROWS_MAX;
    }

    private void add(HistoryRow row) {
        KeyValue kv = row.withValue();
        KeyValue before = prevKv && kv.version() != 1 ? previous(kv.key(), kv.modRevision()) : null;
        if (events.isEmpty() || events.get(events.size() - 1).kv().modRevision() != kv.modRevision()) {
            revisions++;
        }
        events.add(new KeyEvent(kv, Revision.subOf(row.packed()), before));
        bytes += kv.key().length()
                + kv.value().length()
                + (before == null ? 0 : before.value().length());
    }

    /**
     * Returns the key's previous version by etcd's rule: the result of a read at {@code main - 1}. Returns null if the
     * key did not exist then or that revision is compacted.
     */
    private @Nullable KeyValue previous(Bytes key, long main) {
        long packed = index.floor(key, KeyIndex.limitOf(main - 1));
        KeyValue before = packed > 0 ? rows.row(key, packed, true) : null;
        if (published.get().compactRevision() > main - 1) {
            return null;
        }
        if (packed > 0 && before == null) {
            throw HistoryRow.missing(packed);
        }
        return before;
    }

    /** Returns the compacted revision, or throws if {@code from} is below it. */
    private long requireNotCompacted(long from) {
        long compacted = published.get().compactRevision();
        if (from < compacted) {
            throw new MvccException(
                    MvccException.Kind.COMPACTED, "revision " + from + " is below the compacted revision " + compacted);
        }
        return compacted;
    }
}
