package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.index.RowCache;
import io.quorlite.internal.kvstore.table.HistoryHash;
import io.quorlite.internal.kvstore.table.HistoryHasher;
import io.quorlite.internal.kvstore.table.HistoryRowReader;
import io.quorlite.internal.kvstore.table.KeyReads;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.kvstore.table.UnsavedRows;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.storage.sqlite.ReadConnection;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.mvcc.Bytes;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The reads of a {@link SqliteStore}, which see only the batches that the apply thread has published. Thread-safe. */
final class PublishedReads {
    private final SqliteDatabase<HistoryRowReader> database;
    private final KeyIndex index;
    private final RowCache cache;

    /**
     * The revisions and rows that readers currently see. They may include changes that are not yet committed in SQLite
     * or synced; after a crash, replaying the Raft log restores those.
     */
    private volatile Published published;

    private record Published(StorePosition position, UnsavedRows.View unsaved) {}

    PublishedReads(
            SqliteDatabase<HistoryRowReader> database,
            KeyIndex index,
            RowCache cache,
            StorePosition position,
            UnsavedRows.View unsaved) {
        this.database = database;
        this.index = index;
        this.cache = cache;
        this.published = new Published(position, unsaved);
    }

    /** Makes a position and its unsaved rows visible atomically. */
    void publish(StorePosition position, UnsavedRows.View unsaved) {
        published = new Published(position, unsaved);
    }

    StorePosition position() {
        return published.position;
    }

    <T> T read(Function<KeySpace, T> evaluation) {
        while (true) {
            // read this before any row, so that the queries find all rows of that revision (see ReadView)
            Published seen = published;
            try {
                return database.readers()
                        .read(rows -> evaluation.apply(
                                new ReadView(seen.position, this::position, index, cache, seen.unsaved.over(rows))));
            } catch (ReadView.OvertakenException e) {
                // Retry with a new view. Each retry needs another compaction at a newer revision, so the loop ends.
            }
        }
    }

    void prefetch(List<Bytes> keys) {
        Published seen = published; // read before querying, so that the queries find all of its rows
        database.readers().read(rows -> {
            new KeyReads(index, cache, seen.unsaved.over(rows), compacted -> {})
                    .prefetch(keys, seen.position.revision());
            return true;
        });
    }

    <T> @Nullable T readInMemory(Function<KeySpace, T> evaluation) {
        try {
            return evaluation.apply(new ReadView(position(), this::position, index, cache, null));
        } catch (KeyReads.NotInMemoryException | ReadView.OvertakenException e) {
            return null;
        }
    }

    HistoryBatch history(long from, long to, Predicate<Bytes> wanted, boolean prevKv, int revisionsMax, long bytesMax) {
        Published seen = published;
        if (from < seen.position.compactRevision()) {
            throw compacted(from, seen.position);
        }
        long last = Math.min(to, seen.position.revision());
        return database.readers()
                .read(rows -> new HistoryReader(
                                index, seen.unsaved.over(rows), this::position, wanted, prevKv, revisionsMax, bytesMax)
                        .read(from, last));
    }

    HistoryHash hash(long revision) {
        try (ReadConnection<HistoryRowReader> connection = database.openReader()) {
            while (true) {
                Published seen = published;
                StorePosition position = seen.position;
                long upTo = revision == 0 ? position.revision() : revision;
                requireReadable(upTo, position);
                int hash = HistoryHasher.by(index, position.compactRevision())
                        .hash(seen.unsaved.over(connection.reader()), upTo);
                connection.end();
                if (position().compactRevision() == position.compactRevision()) {
                    return new HistoryHash(hash, upTo, position.compactRevision(), position.revision());
                }
            }
        }
    }

    private static void requireReadable(long revision, StorePosition position) {
        if (revision > position.revision()) {
            throw new MvccException(
                    MvccException.Kind.FUTURE_REVISION,
                    "revision " + revision + " is a future revision; the current revision is " + position.revision());
        }
        if (revision < position.compactRevision()) {
            throw compacted(revision, position);
        }
    }

    private static MvccException compacted(long revision, StorePosition position) {
        return new MvccException(
                MvccException.Kind.COMPACTED,
                "revision " + revision + " is below the compacted revision " + position.compactRevision());
    }
}
