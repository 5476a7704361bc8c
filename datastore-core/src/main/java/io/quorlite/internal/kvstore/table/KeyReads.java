package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.kvstore.index.CachedRow;
import io.quorlite.internal.kvstore.index.KeyHistory;
import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.index.RowCache;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Implements the read operations of a {@link KeySpace}. Keys come from the index; rows come from the row cache or, on a
 * miss, from a database connection. Not thread-safe.
 */
public final class KeyReads {
    /**
     * The maximum number of {@code KeyChunk}s (groups of adjacent keys) in the key index for a non-blocking count. With
     * a larger index, counting a key range takes too long for a thread that must not block. Corresponds to several
     * hundred thousand keys.
     */
    private static final int NON_BLOCKING_COUNT_CHUNKS_MAX = 4_096;

    private final KeyIndex index;
    private final RowCache cache;
    private final @Nullable HistoryRows rows;
    private final CompactionCheck guard;
    private final CachedRow found = new CachedRow();

    /**
     * Creates a reader.
     *
     * @param rows null to read only from memory; a read that needs more then throws {@link NotInMemoryException}
     */
    public KeyReads(KeyIndex index, RowCache cache, @Nullable HistoryRows rows, CompactionCheck guard) {
        this.index = index;
        this.cache = cache;
        this.rows = rows;
        this.guard = guard;
    }

    public long count(KeyRange range, long revision) {
        if (rows == null && !range.single() && index.chunkCount() > NON_BLOCKING_COUNT_CHUNKS_MAX) {
            throw NotInMemoryException.INSTANCE;
        }
        long count = index.count(range, KeyIndex.limitOf(revision));
        guard.check(revision);
        return count;
    }

    public void scan(KeyRange range, long revision, boolean values, KeySpace.RowVisitor visitor) {
        if (range.single()) {
            scanOne(range.from(), revision, values, visitor);
        } else {
            new Scan(revision, values, visitor).run(range);
        }
        guard.check(revision);
    }

    private void scanOne(Bytes key, long revision, boolean values, KeySpace.RowVisitor visitor) {
        KeyHistory history = index.history(key);
        long packed = history == null ? 0 : history.floor(KeyIndex.limitOf(revision));
        if (history == null || packed <= 0) {
            return;
        }
        if (cache.find(history, packed, values, found.scratch)) {
            visitor.view(found.of(key, packed));
        } else {
            visitor.row(fetch(key, packed, values, revision, history));
        }
    }

    public @Nullable KeyValue get(Bytes key, long revision) {
        KeyHistory history = index.history(key);
        long packed = history == null ? 0 : history.floor(KeyIndex.limitOf(revision));
        KeyValue kv = null;
        if (history != null && packed > 0) {
            kv = cache.find(history, packed, true, found.scratch)
                    ? found.scratch.toKeyValue(key, packed)
                    : fetch(key, packed, true, revision, history);
        }
        guard.check(revision);
        return kv;
    }

    /**
     * Returns the versions of {@code keys} at {@code revision}, which it reads in the order of the file. Omits the rows
     * that are in the row cache or missing, and adds none to the cache.
     *
     * @param bytesMax the heap size of the result at which to stop; one query's rows may exceed it
     */
    public Map<Bytes, KeyValue> getAll(List<Bytes> keys, long revision, long bytesMax) {
        if (rows == null) {
            throw NotInMemoryException.INSTANCE;
        }
        List<HistoryRowReader.Location> wanted = new ArrayList<>();
        for (Bytes key : keys) {
            KeyHistory history = index.history(key);
            long packed = history == null ? 0 : history.floor(KeyIndex.limitOf(revision));
            if (history != null && packed > 0 && !cache.find(history, packed, false, found.scratch)) {
                wanted.add(new HistoryRowReader.Location(key, packed));
            }
        }
        wanted.sort(Comparator.comparingLong(HistoryRowReader.Location::packed));
        Map<Bytes, KeyValue> versions = new HashMap<>();
        @Nullable KeyValue[] fetched = new KeyValue[HistoryRowReader.FETCH_MAX];
        long bytes = 0;
        for (int from = 0; from < wanted.size() && bytes <= bytesMax; ) {
            rows.rows(wanted.subList(from, Math.min(wanted.size(), from + fetched.length)), true, fetched);
            int covered = 1; // a query with large values ends early, and the next one continues after its last row
            for (int i = 0; i < fetched.length; i++) {
                KeyValue kv = fetched[i];
                if (kv != null) {
                    versions.put(kv.key(), kv);
                    bytes += ResultMemory.bytesOf(1, kv.valueLength());
                    covered = i + 1;
                }
            }
            from += covered;
        }
        guard.check(revision);
        return versions;
    }

    /** Loads the versions of {@code keys} at {@code revision} into the row cache, with batched queries. */
    public void prefetch(List<Bytes> keys, long revision) {
        if (rows == null) {
            throw NotInMemoryException.INSTANCE;
        }
        List<HistoryRowReader.Location> wanted = new ArrayList<>(HistoryRowReader.FETCH_MAX);
        List<KeyHistory> histories = new ArrayList<>(HistoryRowReader.FETCH_MAX);
        @Nullable KeyValue[] fetched = new KeyValue[HistoryRowReader.FETCH_MAX];
        for (Bytes key : keys) {
            KeyHistory history = index.history(key);
            long packed = history == null ? 0 : history.floor(KeyIndex.limitOf(revision));
            if (history != null && packed > 0 && !cache.find(history, packed, false, found.scratch)) {
                wanted.add(new HistoryRowReader.Location(key, packed));
                histories.add(history);
            }
            if (wanted.size() == HistoryRowReader.FETCH_MAX) {
                fetchIntoCache(rows, wanted, histories, fetched);
            }
        }
        if (!wanted.isEmpty()) {
            fetchIntoCache(rows, wanted, histories, fetched);
        }
    }

    private void fetchIntoCache(
            HistoryRows from,
            List<HistoryRowReader.Location> wanted,
            List<KeyHistory> histories,
            @Nullable KeyValue[] fetched) {
        from.rows(wanted, true, fetched);
        for (int i = 0; i < wanted.size(); i++) {
            // null if the row was requested twice, is compacted, or exceeded the query's byte limit
            KeyValue kv = fetched[i];
            if (kv != null) {
                cache.putAfterMiss(histories.get(i), wanted.get(i).packed(), kv);
            }
        }
        wanted.clear();
        histories.clear();
    }

    private KeyValue fetch(Bytes key, long packed, boolean values, long revision, KeyHistory history) {
        if (rows == null) {
            throw NotInMemoryException.INSTANCE;
        }
        KeyValue kv = require(rows.row(key, packed, values), packed, revision);
        if (values) {
            cache.putAfterMiss(history, packed, kv);
        }
        return kv;
    }

    private KeyValue require(@Nullable KeyValue row, long packed, long revision) {
        if (row == null) {
            guard.check(revision); // a missing row is expected only after a compaction
            throw HistoryRow.missing(packed);
        }
        return row;
    }

    /**
     * Walks the index and passes cached rows to the visitor immediately. Uncached rows are collected and fetched in
     * batches. Once a batch has begun, later rows join it even if they are cached, so that the visitor receives all
     * rows in key order.
     */
    private final class Scan {
        private final long revision;
        private final boolean values;
        private final KeySpace.RowVisitor visitor;
        private final List<HistoryRowReader.Location> wanted = new ArrayList<>(0);
        private final List<KeyHistory> histories = new ArrayList<>(0);
        private @Nullable KeyValue @Nullable [] fetched;
        /** The bytes that this scan may still add to the row cache, so that one scan does not evict everything else. */
        private long cacheBudgetBytes = cache.capacity() / 4;

        private boolean stopped;

        Scan(long revision, boolean values, KeySpace.RowVisitor visitor) {
            this.revision = revision;
            this.values = values;
            this.visitor = visitor;
        }

        void run(KeyRange range) {
            index.scan(range, KeyIndex.limitOf(revision), this::next);
            if (!stopped && !wanted.isEmpty()) {
                fetch();
            }
        }

        private boolean next(Bytes key, long packed, KeyHistory history) {
            if (wanted.isEmpty()
                    && ((!values && history.findMetadata(packed, found.scratch))
                            || cache.find(history, packed, values, found.scratch))) {
                stopped = !visitor.view(found.of(key, packed));
                return !stopped;
            }
            wanted.add(new HistoryRowReader.Location(key, packed));
            histories.add(history);
            if (wanted.size() == HistoryRowReader.FETCH_MAX) {
                stopped = !fetch();
                wanted.clear();
                histories.clear();
            }
            return !stopped;
        }

        private boolean fetch() {
            if (rows == null) {
                throw NotInMemoryException.INSTANCE;
            }
            if (fetched == null) {
                fetched = new KeyValue[HistoryRowReader.FETCH_MAX];
            }
            rows.rows(wanted, values, fetched);
            for (int i = 0; i < wanted.size(); i++) {
                HistoryRowReader.Location at = wanted.get(i);
                KeyValue row = fetched[i];
                KeyValue kv =
                        require(row != null ? row : rows.row(at.key(), at.packed(), values), at.packed(), revision);
                if (values && cacheBudgetBytes > 0) {
                    cache.putAfterMiss(histories.get(i), wanted.get(i).packed(), kv);
                    cacheBudgetBytes -= kv.valueLength();
                }
                if (!visitor.row(kv)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** A check, run after each read, that a concurrent compaction has not removed the revision that was read. */
    @FunctionalInterface
    public interface CompactionCheck {
        /** Throws if {@code revision} has been compacted. */
        void check(long revision);
    }

    /** Thrown if a read that is restricted to memory needs the database or would take too long. */
    public static final class NotInMemoryException extends RuntimeException {
        static final NotInMemoryException INSTANCE = new NotInMemoryException();
        private static final long serialVersionUID = 1;

        private NotInMemoryException() {
            super("not in memory", null, false, false);
        }
    }
}
