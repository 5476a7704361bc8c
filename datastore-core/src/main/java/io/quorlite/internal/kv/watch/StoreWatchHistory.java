package io.quorlite.internal.kv.watch;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.HistoryBatch;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.internal.watch.WatchBatch;
import io.quorlite.internal.watch.WatchHistory;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads past key events from the database for the {@code WatchHub}, which dispatches events to watches. Thread-safe.
 */
public final class StoreWatchHistory implements WatchHistory {
    private final StoreState state;
    private final Consumer<Throwable> fatal;

    /**
     * Creates a reader of the key history for watches.
     *
     * @param fatal receives unexpected errors, such as an unreadable or corrupt database, but not a
     *     {@code DatastoreException}
     */
    public StoreWatchHistory(StoreState state, Consumer<Throwable> fatal) {
        this.state = state;
        this.fatal = fatal;
    }

    @Override
    public WatchBatch read(long fromMain, long toMain, Predicate<Bytes> wanted, int revisionsMax, long bytesMax) {
        if (toMain > state.revision()) {
            // Watches learn of a revision just before it becomes visible to readers, so wait until it is visible.
            state.awaitVisible();
        }
        return guarded(() -> {
            try {
                HistoryBatch batch =
                        state.use(store -> store.history(fromMain, toMain, wanted, false, revisionsMax, bytesMax));
                return new WatchBatch(batch.events(), batch.nextRevision() - 1);
            } catch (MvccException compacted) {
                // The revision was compacted, so return no events. The caller checks the compact revision and cancels
                // the watches that needed it.
                return new WatchBatch(List.of(), fromMain);
            }
        });
    }

    @Override
    public long compactRevision() {
        return state.position().compactRevision();
    }

    @Override
    public @Nullable KeyValue before(Bytes key, long mainRevision) {
        return guarded(() -> {
            try {
                return state.use(store -> store.read(
                        keys -> mainRevision - 1 < keys.compactRevision() ? null : keys.get(key, mainRevision - 1)));
            } catch (MvccException compacted) {
                return null;
            }
        });
    }

    private <T extends @Nullable Object> T guarded(Supplier<T> read) {
        try {
            return read.get();
        } catch (DatastoreException error) {
            throw error;
        } catch (RuntimeException | Error e) {
            fatal.accept(e);
            if (ExceptionMapper.isInconclusive(e)) {
                throw ExceptionMapper.ofRead(e);
            }
            throw e;
        }
    }
}
