package io.quorlite.locks.internal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.internal.support.Futures;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.watch.WatchRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reports each successive leader of an election, that is, the first key of its {@link WaitQueue} (the holder), and each
 * change of that key's value, starting now. Every holder and value is reported in order, however briefly it lasted,
 * unless the history has been compacted. Changes are fetched on demand, so a slow consumer causes no buffering.
 * Confined to one serial executor.
 */
public final class HolderObserver {
    private final StoreClient store;
    private final WaitQueue queue;
    private final Executor executor;

    /**
     * Watch events that were received but not yet reported. They concern the current election leader's key, or any
     * candidate's key if there is no leader.
     */
    private final Queue<KeyEvent> pendingEvents = new ArrayDeque<>();

    /**
     * The store revision up to which all changes of the election's leader have been reported, or 0 before the first
     * read.
     */
    private long reportedRevision;
    /**
     * Whether the election's leader at revision {@link #reportedRevision} is unknown, and must be read from the store.
     */
    private boolean needsLookup = true;

    private @Nullable Bytes holder;
    private @Nullable NextChange awaited;
    private boolean ended;

    /**
     * The key and value of an election's leader, which is first in the wait queue.
     *
     * @param revision a store revision at which this key was the leader with this value
     */
    public record Holder(KeyValue kv, long revision) {}

    public HolderObserver(StoreClient store, WaitQueue queue, Executor executor) {
        this.store = store;
        this.queue = queue;
        this.executor = executor;
    }

    /**
     * Returns a future for the election's next leader, or for the current leader's next value. Call it only after the
     * previous future has completed.
     */
    public CompletableFuture<Holder> next() {
        CompletableFuture<Holder> next = new CompletableFuture<>();
        advance(next);
        return next;
    }

    /** Stops observing the election, and cancels the pending watch. */
    public void close() {
        ended = true;
        if (awaited != null) {
            awaited.cancel();
        }
    }

    private void advance(CompletableFuture<Holder> next) {
        if (ended) {
            return;
        }
        KeyEvent event = pendingEvents.poll();
        if (event == null) {
            if (needsLookup) {
                readHolder(next);
            } else {
                awaitChange(next);
            }
            return;
        }
        reportedRevision = event.kv().modRevision();
        if (event.isDelete()) {
            follow(null);
            needsLookup = true;
            advance(next);
        } else {
            if (holder == null) {
                follow(event.kv().key());
            }
            next.complete(new Holder(event.kv(), reportedRevision));
        }
    }

    /**
     * Records the key of the election's new leader; null means that there is no leader. Also drops the buffered watch
     * events. No needed event is lost, because the next watch starts after the last reported revision.
     */
    private void follow(@Nullable Bytes newHolder) {
        holder = newHolder;
        pendingEvents.clear();
    }

    private void readHolder(CompletableFuture<Holder> next) {
        var unused = queue.first(reportedRevision)
                .whenCompleteAsync(
                        (found, failure) -> {
                            if (found != null) {
                                onHolderRead(found, next);
                            } else if (isCompacted(failure) && reportedRevision != 0) {
                                reportedRevision = 0;
                                advance(next);
                            } else {
                                next.completeExceptionally(failure);
                            }
                        },
                        executor);
    }

    private void onHolderRead(RangeResult found, CompletableFuture<Holder> next) {
        needsLookup = false;
        reportedRevision = reportedRevision == 0 ? found.revision() : reportedRevision;
        if (found.kvs().isEmpty()) {
            advance(next);
        } else {
            KeyValue first = found.kvs().get(0);
            follow(first.key());
            next.complete(new Holder(first, reportedRevision));
        }
    }

    private static boolean isCompacted(@Nullable Throwable failure) {
        return failure != null
                && Futures.unwrap(failure) instanceof DatastoreException refused
                && refused.kind() == DatastoreException.Kind.COMPACTED;
    }

    /**
     * Waits for any change of the election leader's key or, if there is no leader, for a candidate to join the wait
     * queue.
     */
    private void awaitChange(CompletableFuture<Holder> next) {
        KeyRange keys = holder == null ? queue.keys() : KeyRange.single(holder);
        NextChange change = NextChange.of(
                store, List.of(new WatchRequest(keys, reportedRevision + 1, 0, false, false, holder == null, false)));
        awaited = change;
        var unused = change.events(executor).whenComplete((events, failure) -> {
            if (failure != null) {
                next.completeExceptionally(failure);
                return;
            }
            if (events.isEmpty()) {
                // the history was compacted: skip the missed leaders and restart at the current revision
                follow(null);
                reportedRevision = 0;
                needsLookup = true;
            }
            pendingEvents.addAll(events);
            advance(next);
        });
    }
}
