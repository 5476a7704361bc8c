package io.quorlite.datastore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * This member's applied index and its term. Callers can wait for an index to be applied; they must enforce their own
 * timeout. Thread-safe.
 */
final class AppliedIndex {
    private record Entry(long index, long term) {}

    private record Waiter(long index, CompletableFuture<Void> reached) {}

    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
    private @Nullable DatastoreException stopped; // guarded by waiters
    private @Nullable DatastoreException paused; // guarded by waiters
    private volatile Entry applied; // written under the lock of waiters

    AppliedIndex(long index, long term) {
        this.applied = new Entry(index, term);
    }

    long get() {
        return applied.index;
    }

    /** Returns the term of the entry at {@link #get}, even while a newer snapshot is waiting to be installed. */
    long term() {
        return applied.term;
    }

    /** Completes on the apply thread when {@code index} is applied, or immediately if it already is. */
    CompletableFuture<Void> reached(long index) {
        if (index <= applied.index) {
            return CompletableFuture.completedFuture(null);
        }
        synchronized (waiters) {
            if (index <= applied.index) {
                return CompletableFuture.completedFuture(null);
            }
            DatastoreException refusal = stopped != null ? stopped : paused;
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            }
            Waiter waiter = new Waiter(index, new CompletableFuture<>());
            waiters.add(waiter);
            return waiter.reached;
        }
    }

    void advance(long index, long term) {
        List<Waiter> due = new ArrayList<>();
        synchronized (waiters) {
            if (paused != null) {
                return; // entries applied now are discarded with the database
            }
            if (index > applied.index) {
                applied = new Entry(index, term);
            }
            for (Waiter next = waiters.peek(); next != null && next.index <= applied.index; next = waiters.peek()) {
                due.add(waiters.remove());
            }
        }
        due.forEach(waiter -> waiter.reached.complete(null));
    }

    /** Stops the index from advancing until {@link #resume}, and fails current and future waiters. */
    void pause(DatastoreException reason) {
        List<Waiter> failed;
        synchronized (waiters) {
            paused = reason;
            failed = takeAll();
        }
        failed.forEach(waiter -> waiter.reached.completeExceptionally(reason));
    }

    /** Sets the index and term to those of a database that replaced the old one. Call it only while paused. */
    void replaced(long index, long term) {
        synchronized (waiters) {
            applied = new Entry(index, term);
        }
    }

    void resume() {
        synchronized (waiters) {
            paused = null;
        }
    }

    private List<Waiter> takeAll() {
        List<Waiter> all = new ArrayList<>(waiters);
        waiters.clear();
        return all;
    }

    /** Fails all current and future waiters permanently, because no more entries will be applied. */
    void stop(DatastoreException reason) {
        List<Waiter> failed;
        synchronized (waiters) {
            stopped = reason;
            failed = takeAll();
        }
        failed.forEach(waiter -> waiter.reached.completeExceptionally(reason));
    }
}
