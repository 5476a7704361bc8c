package io.quorlite.locks.internal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A one-shot watch that waits for the next change of some keys. Thread-safe. */
final class NextChange implements WatchSink {
    private final CompletableFuture<List<KeyEvent>> result = new CompletableFuture<>();
    private final WatchStream stream;

    private NextChange(StoreClient store) {
        this.stream = store.watch(this);
    }

    static NextChange of(StoreClient store, List<WatchRequest> watches) {
        NextChange next = new NextChange(store);
        watches.forEach(next.stream::create);
        return next;
    }

    /**
     * Returns a future for the events of the next change to the watched keys. The events are in order, and no revision
     * is split. The list is empty if the watch's start revision has been compacted. Completes on {@code executor}, so
     * that the thread that dispatches watch events is not blocked.
     */
    CompletableFuture<List<KeyEvent>> events(Executor executor) {
        return result.whenCompleteAsync((events, failure) -> stream.close(), executor);
    }

    /** Cancels the watch. */
    void cancel() {
        stream.close();
    }

    @Override
    public boolean isReady() {
        return !result.isDone();
    }

    @Override
    public void deliver(WatchMessage message) {
        if (message instanceof WatchMessage.Events events) {
            result.complete(events.events().stream().map(WatchEvent::event).toList());
        } else if (message instanceof WatchMessage.Compacted) {
            result.complete(List.of());
        } else if (message instanceof WatchMessage.Rejected rejected) {
            result.completeExceptionally(new DatastoreException(
                    DatastoreException.Kind.OVERLOADED,
                    "this member rejected the watch needed to wait for a lock or election: " + rejected.reason()));
        }
    }

    @Override
    public void fail(Throwable cause) {
        result.completeExceptionally(cause);
    }
}
