package io.quorlite.locks.internal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.watch.WatchRequest;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A holder's watch on its own key in a {@link WaitQueue}. Reports at most once that the key is no longer first, or that
 * this member can no longer watch the key. Confined to one serial executor.
 */
public final class HolderWatch {
    private final StoreClient store;
    private final WaitQueue queue;
    private final QueueEntry entry;
    private final Executor executor;
    private final Consumer<Throwable> lost;
    private @Nullable NextChange awaited;
    private boolean closed;

    public HolderWatch(
            StoreClient store, WaitQueue queue, QueueEntry entry, Executor executor, Consumer<Throwable> lost) {
        this.store = store;
        this.queue = queue;
        this.entry = entry;
        this.executor = executor;
        this.lost = lost;
    }

    /** Watches for the key's deletion after {@code revision}, at which the key was first in the queue. */
    public void watchAfter(long revision) {
        if (closed) {
            return;
        }
        var deletion = new WatchRequest(KeyRange.single(entry.key()), revision + 1, 0, false, true, false, false);
        awaited = NextChange.of(store, List.of(deletion));
        var unused = awaited.events(executor).whenComplete((events, failure) -> {
            if (failure != null) {
                lost.accept(failure);
            } else if (events.isEmpty()) {
                checkQueue();
            } else {
                lost.accept(WaitQueue.lost(entry));
            }
        });
    }

    /**
     * Checks that the holder's key is still first in the wait queue, after a compaction has ended the watch. A restore
     * also compacts, and may remove the holder's key or bring back an older key.
     */
    private void checkQueue() {
        var unused = queue.readPredecessor(entry)
                .whenCompleteAsync(
                        (view, failure) -> {
                            if (view == null) {
                                lost.accept(failure);
                            } else if (view.predecessor().isEmpty()) {
                                watchAfter(view.revision());
                            } else {
                                lost.accept(new DatastoreException(
                                        DatastoreException.Kind.KEY_NOT_FOUND,
                                        "a restore brought back an older key than the lock or election key "
                                                + entry.key()));
                            }
                        },
                        executor);
    }

    /** Cancels the watch. */
    public void close() {
        closed = true;
        if (awaited != null) {
            awaited.cancel();
        }
    }
}
