package io.quorlite.internal.kv.read;

import io.quorlite.datastore.DatastoreException;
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
public final class AppliedIndex {
    private record Entry(long index, long term) {}

    private record Waiter(long index, CompletableFuture<Void> reached) {}

    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
    private @Nullable DatastoreException stopped; // guarded by waiters
    private @Nullable DatastoreException paused; // guarded by waiters
    private volatile Entry applied; // written under the lock of waiters

    public AppliedIndex(long index, long term) {
        this.applied = new Entry(index, term);
    }

    public long get() {
        return applied.index;
    }

    /**
     * Returns the Raft term of the last applied entry. A newer snapshot that is still waiting to be installed does not
     * affect the result.
     */
    public long term() {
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
            DatastoreException failure = stopped != null ? stopped : paused;
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            Waiter waiter = new Waiter(index, new CompletableFuture<>());
            waiters.add(waiter);
            return waiter.reached;
        }
    }

    public void advance(long index, long term) {
        List<Waiter> due = new ArrayList<>();
        synchronized (waiters) {
            if (paused != null) {
                return; // while paused, the database is about to be replaced, so entries applied to it do not count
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

    /**
     * Freezes the applied index until {@link #resume}, while the database is being replaced. Until then, every wait for
     * a later index fails with {@code reason}.
     */
    public void pause(DatastoreException reason) {
        List<Waiter> failed;
        synchronized (waiters) {
            paused = reason;
            failed = takeAll();
        }
        failed.forEach(waiter -> waiter.reached.completeExceptionally(reason));
    }

    /**
     * Sets the applied index and term after the database was replaced, for example by a snapshot. Call it only between
     * {@link #pause} and {@link #resume}.
     */
    public void replaced(long index, long term) {
        synchronized (waiters) {
            applied = new Entry(index, term);
        }
    }

    public void resume() {
        synchronized (waiters) {
            paused = null;
        }
    }

    private List<Waiter> takeAll() {
        List<Waiter> all = new ArrayList<>(waiters);
        waiters.clear();
        return all;
    }

    /**
     * Permanently fails all current and future waits for an unapplied index with {@code reason}, because this member
     * will apply no more entries.
     */
    public void stop(DatastoreException reason) {
        List<Waiter> failed;
        synchronized (waiters) {
            stopped = reason;
            failed = takeAll();
        }
        failed.forEach(waiter -> waiter.reached.completeExceptionally(reason));
    }
}
