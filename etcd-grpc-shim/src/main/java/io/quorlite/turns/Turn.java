package io.quorlite.turns;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.StoreClient;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.turns.Line.Arrival;
import io.quorlite.turns.Line.View;
import io.quorlite.watch.WatchRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One participant's non-blocking wait to become first in a {@link Line}. A watch reports the deletion of the
 * predecessor's key or of the participant's own key, and a read of the queue then decides. All state is confined to one
 * serial executor, on which the methods must be called unless they state otherwise.
 */
public final class Turn {
    private final StoreClient store;
    private final Line line;
    private final Executor executor;
    private final CompletableFuture<Come> come = new CompletableFuture<>();
    private @Nullable Place toLeave; // deleted on cancel, unless success was already reported
    private boolean leaving; // once set, the wait can no longer succeed
    private @Nullable NextChange awaited;
    private @Nullable Throwable over;

    /**
     * The result of becoming first in the queue.
     *
     * @param arrived the store's revision when the participant joined
     * @param revision a revision at which the participant is first
     */
    public record Come(Place place, long arrived, long revision) {}

    private Turn(StoreClient store, Line line, Executor executor) {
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
    public static Turn await(StoreClient store, Line line, long lease, @Nullable Bytes says, Executor executor) {
        Turn turn = new Turn(store, line, executor);
        var unused = line.enter(lease, says == null ? Bytes.EMPTY : says)
                .whenCompleteAsync((arrival, failure) -> turn.arrived(arrival, says, failure), executor);
        return turn;
    }

    /**
     * Returns a future that completes when the participant is first. It fails with
     * {@link DatastoreException.Kind#KEY_NOT_FOUND} if the participant's key is deleted before then.
     */
    public CompletableFuture<Come> come() {
        return come;
    }

    /**
     * Records that success is being reported to the client, after which only the client releases the lock. Returns
     * false if the wait has been cancelled meanwhile.
     */
    public boolean told() {
        toLeave = null;
        return !leaving;
    }

    /**
     * Cancels the wait: unless {@link #told} was called, leaves the queue and then fails with {@code reason}. May be
     * called from any thread.
     */
    public void end(Throwable reason) {
        executor.execute(() -> {
            over = reason;
            if (toLeave != null) {
                fail(toLeave, reason);
            }
        });
    }

    private void arrived(@Nullable Arrival arrival, @Nullable Bytes says, @Nullable Throwable failure) {
        if (arrival == null) {
            come.completeExceptionally(failure);
            return;
        }
        Place place = arrival.place();
        if (arrival.isNew() || !arrival.isFirst()) {
            toLeave = place; // otherwise it held the lock before this call, and cancelling must not release it
        }
        if (over != null && toLeave == null) {
            come.completeExceptionally(over);
        } else if (over != null) {
            fail(place, over);
        } else if (arrival.isNew() || says == null || says.equals(arrival.says())) {
            proceed(arrival);
        } else {
            var unused = line.say(place, says)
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
            comes(arrival, arrival.revision());
        } else {
            look(arrival);
        }
    }

    /**
     * Reads the queue to see whether any predecessor remains. A predecessor's deletion alone does not show that the
     * participant is first.
     */
    private void look(Arrival arrival) {
        var unused = line.look(arrival.place())
                .whenCompleteAsync(
                        (view, failure) -> {
                            if (view == null) {
                                fail(arrival.place(), failure);
                            } else if (view.before().isEmpty()) {
                                comes(arrival, view.revision());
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
                look(arrival);
            } else {
                fail(arrival.place(), failure);
            }
        });
    }

    private void comes(Arrival arrival, long revision) {
        if (!leaving) {
            come.complete(new Come(arrival.place(), arrival.revision(), revision));
        }
    }

    /** Leaves the queue and only then reports the failure, so that the client can rejoin immediately. */
    private void fail(Place place, @Nullable Throwable failure) {
        if (leaving) {
            return;
        }
        leaving = true;
        if (awaited != null) {
            awaited.end();
        }
        var unused = line.leave(place).whenComplete((revision, alsoFailed) -> come.completeExceptionally(failure));
    }
}
