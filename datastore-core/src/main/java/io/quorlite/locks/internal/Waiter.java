package io.quorlite.locks.internal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.locks.internal.WaitQueue.Arrival;
import io.quorlite.locks.internal.WaitQueue.View;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client's non-blocking wait to acquire a lock or win an election, that is, to become first in a {@link WaitQueue}.
 * The waiter watches its own key and the key ahead of it, and reads the queue again when either is deleted. All state
 * is confined to one serial executor, on which the methods must be called unless they state otherwise.
 */
public final class Waiter {
    private final StoreClient store;
    private final WaitQueue queue;
    private final Executor executor;
    private final CompletableFuture<Acquired> acquired = new CompletableFuture<>();
    private final CompletableFuture<Void> queued = new CompletableFuture<>();
    // the entry to delete on cancel; null once success has been reported to the client
    private @Nullable QueueEntry toLeave;
    private boolean leaving; // once set, the wait can no longer succeed
    private @Nullable NextChange awaited;
    private @Nullable Throwable cancelReason;

    /**
     * The result of acquiring a lock or winning an election.
     *
     * @param entry the client's entry in the wait queue
     * @param arrived the store's revision when the client joined the queue
     * @param revision a revision at which the client is first in the queue
     */
    public record Acquired(QueueEntry entry, long arrived, long revision) {}

    private Waiter(StoreClient store, WaitQueue queue, Executor executor) {
        this.store = store;
        this.queue = queue;
        this.executor = executor;
    }

    /**
     * Joins the wait queue of a lock or election and starts waiting. If the lease already has a key in the queue, that
     * key keeps its position.
     *
     * @param lease the lease to attach the key to, or 0 to grant a new lease
     * @param value the key's value; null leaves an existing value unchanged and gives a new key an empty value
     */
    public static Waiter await(
            StoreClient store, WaitQueue queue, long lease, @Nullable Bytes value, Executor executor) {
        Waiter waiter = new Waiter(store, queue, executor);
        var unused = queue.enter(lease, value == null ? Bytes.EMPTY : value)
                .whenCompleteAsync((arrival, failure) -> waiter.arrived(arrival, value, failure), executor);
        return waiter;
    }

    /**
     * Returns a future that completes when the client holds the lock or has won the election. It fails with
     * {@link DatastoreException.Kind#KEY_NOT_FOUND} if the client's key in the wait queue is deleted before then.
     */
    public CompletableFuture<Acquired> acquired() {
        return acquired;
    }

    /** Returns a future that completes when the client has found another key ahead of its own, and starts to wait. */
    public CompletableFuture<Void> queued() {
        return queued;
    }

    /**
     * Marks the lock as handed to the client; call it just before sending the success response. A later {@link #cancel}
     * then no longer releases the lock. Returns false if the wait has already been cancelled.
     */
    public boolean markReported() {
        toLeave = null;
        return !leaving;
    }

    /**
     * Cancels the wait for the lock or election: deletes the client's key from the wait queue, and then fails
     * {@link #acquired()} with {@code reason}. Has no effect after {@link #markReported}. May be called from any
     * thread.
     */
    public void cancel(Throwable reason) {
        executor.execute(() -> {
            cancelReason = reason;
            if (toLeave != null) {
                fail(toLeave, reason);
            }
        });
    }

    private void arrived(@Nullable Arrival arrival, @Nullable Bytes value, @Nullable Throwable failure) {
        if (arrival == null) {
            acquired.completeExceptionally(failure);
            return;
        }
        QueueEntry entry = arrival.entry();
        if (arrival.isNew() || !arrival.isFirst()) {
            toLeave = entry; // skipped if the client already held the lock: cancel must keep it
        }
        if (cancelReason != null && toLeave == null) {
            acquired.completeExceptionally(cancelReason);
        } else if (cancelReason != null) {
            fail(entry, cancelReason);
        } else if (arrival.isNew() || value == null || value.equals(arrival.previousValue())) {
            proceed(arrival);
        } else {
            var unused = queue.setValue(entry, value)
                    .whenCompleteAsync(
                            (revision, refused) -> {
                                if (refused == null) {
                                    proceed(arrival);
                                } else {
                                    fail(entry, refused);
                                }
                            },
                            executor);
        }
    }

    private void proceed(Arrival arrival) {
        if (arrival.isFirst()) {
            acquire(arrival, arrival.revision());
        } else {
            checkQueue(arrival);
        }
    }

    /**
     * Reads the wait queue, and either acquires the lock or waits for the key that is now ahead of the client's. The
     * deletion of one key ahead does not prove that the client is first, because older keys may remain.
     */
    private void checkQueue(Arrival arrival) {
        var unused = queue.readPredecessor(arrival.entry())
                .whenCompleteAsync(
                        (view, failure) -> {
                            if (view == null) {
                                fail(arrival.entry(), failure);
                            } else if (view.predecessor().isEmpty()) {
                                acquire(arrival, view.revision());
                            } else if (!leaving) {
                                awaitChange(arrival, view);
                            }
                        },
                        executor);
    }

    private void awaitChange(Arrival arrival, View view) {
        List<WatchRequest> deletions = Stream.concat(
                        Stream.of(arrival.entry().key()),
                        view.predecessor().stream().map(KeyValue::key))
                .map(key -> new WatchRequest(KeyRange.single(key), view.revision() + 1, 0, false, true, false, false))
                .toList();
        NextChange next = NextChange.of(store, deletions);
        awaited = next;
        queued.complete(null);
        var unused = next.events(executor).whenComplete((events, failure) -> {
            if (failure == null) {
                checkQueue(arrival);
            } else {
                fail(arrival.entry(), failure);
            }
        });
    }

    private void acquire(Arrival arrival, long revision) {
        if (!leaving) {
            acquired.complete(new Acquired(arrival.entry(), arrival.revision(), revision));
        }
    }

    /**
     * Deletes the client's key from the wait queue and only then reports the failure, so that the client can rejoin the
     * queue immediately.
     */
    private void fail(QueueEntry entry, @Nullable Throwable failure) {
        if (leaving) {
            return;
        }
        leaving = true;
        if (awaited != null) {
            awaited.cancel();
        }
        var unused = queue.leave(entry).whenComplete((revision, alsoFailed) -> acquired.completeExceptionally(failure));
    }
}
