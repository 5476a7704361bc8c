package io.quorlite.turns;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.StoreClient;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.turns.WaitQueue.Arrival;
import io.quorlite.turns.WaitQueue.View;
import io.quorlite.watch.WatchRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One participant's non-blocking wait to become first in a {@link WaitQueue}. A watch reports the deletion of the
 * predecessor's key or of the participant's own key, and a read of the queue then decides. All state is confined to one
 * serial executor, on which the methods must be called unless they state otherwise.
 */
public final class Waiter {
    private final StoreClient store;
    private final WaitQueue line;
    private final Executor executor;
    private final CompletableFuture<Acquired> acquired = new CompletableFuture<>();
    private @Nullable QueueEntry toLeave; // deleted on cancel, unless success was already reported
    private boolean leaving; // once set, the wait can no longer succeed
    private @Nullable NextChange awaited;
    private @Nullable Throwable cancelReason;

    /**
     * The result of becoming first in the queue.
     *
     * @param arrived the store's revision when the participant joined
     * @param revision a revision at which the participant is first
     */
    public record Acquired(QueueEntry place, long arrived, long revision) {}

    private Waiter(StoreClient store, WaitQueue line, Executor executor) {
        this.store = store;
        this.line = line;
        this.executor = executor;
    }

    /**
     * Joins the queue and starts waiting. If the lease already has a key in the queue, that key keeps its position.
     *
     * @param lease the lease to attach the key to, or 0 to grant a new lease
     * @param says the key's value; null leaves an existing value unchanged and gives a new key an empty value
     */
    public static Waiter await(StoreClient store, WaitQueue line, long lease, @Nullable Bytes says, Executor executor) {
        Waiter turn = new Waiter(store, line, executor);
        var unused = line.enter(lease, says == null ? Bytes.EMPTY : says)
                .whenCompleteAsync((arrival, failure) -> turn.arrived(arrival, says, failure), executor);
        return turn;
    }

    /**
     * Returns a future that completes when the participant is first. It fails with
     * {@link DatastoreException.Kind#KEY_NOT_FOUND} if the participant's key is deleted before then.
     */
    public CompletableFuture<Acquired> acquired() {
        return acquired;
    }

    /**
     * Records that success is being reported to the client, after which only the client releases the lock. Returns
     * false if the wait has been cancelled meanwhile.
     */
    public boolean markReported() {
        toLeave = null;
        return !leaving;
    }

    /**
     * Cancels the wait: unless {@link #markReported} was called, leaves the queue and then fails with {@code reason}. May be
     * called from any thread.
     */
    public void cancel(Throwable reason) {
        executor.execute(() -> {
            cancelReason = reason;
            if (toLeave != null) {
                fail(toLeave, reason);
            }
        });
    }

    private void arrived(@Nullable Arrival arrival, @Nullable Bytes says, @Nullable Throwable failure) {
        if (arrival == null) {
            acquired.completeExceptionally(failure);
            return;
        }
        QueueEntry place = arrival.place();
        if (arrival.isNew() || !arrival.isFirst()) {
            toLeave = place; // otherwise it held the lock before this call, and cancelling must not release it
        }
        if (cancelReason != null && toLeave == null) {
            acquired.completeExceptionally(cancelReason);
        } else if (cancelReason != null) {
            fail(place, cancelReason);
        } else if (arrival.isNew() || says == null || says.equals(arrival.says())) {
            proceed(arrival);
        } else {
            var unused = line.setValue(place, says)
                    .whenCompleteAsync(
                            (revision, refused) -> {
                                if (refused == null) {
                                    proceed(arrival);
                                } else {
                                    fail(place, refused);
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
     * Reads the queue to see whether any predecessor remains. A predecessor's deletion alone does not show that the
     * participant is first.
     */
    private void checkQueue(Arrival arrival) {
        var unused = line.readPredecessor(arrival.place())
                .whenCompleteAsync(
                        (view, failure) -> {
                            if (view == null) {
                                fail(arrival.place(), failure);
                            } else if (view.before().isEmpty()) {
                                acquire(arrival, view.revision());
                            } else if (!leaving) {
                                awaitChange(arrival, view);
                            }
                        },
                        executor);
    }

    private void awaitChange(Arrival arrival, View view) {
        List<WatchRequest> deletions = Stream.concat(
                        Stream.of(arrival.place().key()), view.before().stream().map(KeyValue::key))
                .map(key -> new WatchRequest(KeyRange.single(key), view.revision() + 1, 0, false, true, false, false))
                .toList();
        NextChange next = NextChange.of(store, deletions);
        awaited = next;
        var unused = next.events(executor).whenComplete((events, failure) -> {
            if (failure == null) {
                checkQueue(arrival);
            } else {
                fail(arrival.place(), failure);
            }
        });
    }

    private void acquire(Arrival arrival, long revision) {
        if (!leaving) {
            acquired.complete(new Acquired(arrival.place(), arrival.revision(), revision));
        }
    }

    /** Leaves the queue and only then reports the failure, so that the client can rejoin immediately. */
    private void fail(QueueEntry place, @Nullable Throwable failure) {
        if (leaving) {
            return;
        }
        leaving = true;
        if (awaited != null) {
            awaited.cancel();
        }
        var unused = line.leave(place).whenComplete((revision, alsoFailed) -> acquired.completeExceptionally(failure));
    }
}
