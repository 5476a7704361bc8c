package io.quorlite.locks;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.locks.internal.HolderWatch;
import io.quorlite.locks.internal.QueueEntry;
import io.quorlite.locks.internal.WaitQueue;
import io.quorlite.locks.internal.Waiter;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;

/**
 * The entry point for a store's self-renewing leases, locks and elections. Cheap to create. Thread-safe.
 *
 * <p>Each lock and each candidate has a lease of its own. Its {@code ttl} is the longest time for which a crashed
 * holder blocks the others, plus any Raft election. The TTL is rounded up to whole seconds and to the store's minimum.
 *
 * <p>Every method except {@link #leader} blocks. A blocking method throws a {@link DatastoreException} if a request
 * fails or the lease is lost during the wait. The caller then holds nothing, whatever the exception's kind, and may
 * retry. An empty name, or a TTL that is not positive, causes an {@link IllegalArgumentException}.
 */
public final class Locks {
    private static final long NO_TIMEOUT = Long.MAX_VALUE;

    private final StoreClient store;
    private final StoreClient application;

    private Locks(StoreClient store, StoreClient application) {
        this.application = application;
        this.store = store;
    }

    /**
     * Returns the locks and elections of {@code store}, accessed as the embedding application.
     *
     * @throws IllegalArgumentException if {@link Datastore#open} did not return {@code store}, as for a proxy or a mock
     */
    public static Locks of(Datastore store) {
        MemberStore member = MemberStore.of(store);
        return new Locks(member.direct().client(Caller.HOST), member.client(Caller.HOST));
    }

    /** Grants a lease that is renewed until it is closed or lost. */
    public RenewingLease lease(Duration ttl) throws InterruptedException {
        return RenewingLease.grant(store, ttl);
    }

    /**
     * Waits for the lock {@code name} and acquires it. Callers acquire a lock in the order in which they joined its
     * queue. The lock is not reentrant: a second call waits for the first, also in the same thread.
     *
     * @param name the lock's name, as for {@code etcdctl lock}; every key that starts with {@code name/} counts as a
     *     holder or waiter
     */
    public FencedLock lock(String name, Duration ttl) throws InterruptedException {
        return acquire(name, Bytes.EMPTY, ttl, NO_TIMEOUT, this::fencedLock).orElseThrow();
    }

    /**
     * Acquires a lock like {@link #lock}, or returns empty if it is still taken after {@code timeout}.
     *
     * @param timeout how long to wait for other holders; with zero, only a free lock is acquired. The time to join and
     *     leave the queue is limited by the store's request timeout instead
     */
    public Optional<FencedLock> tryLock(String name, Duration ttl, Duration timeout) throws InterruptedException {
        return acquire(name, Bytes.EMPTY, ttl, TimeUnit.NANOSECONDS.convert(timeout), this::fencedLock);
    }

    /**
     * Joins the election {@code name} and waits to become its leader. Candidates win in the order in which they joined.
     *
     * @param name the election's name, as for {@code etcdctl elect}; every key that starts with {@code name/} counts as
     *     a candidate
     * @param value the value that {@link #leader} returns while this candidate leads
     */
    public ElectedLeader campaign(String name, Duration ttl, Bytes value) throws InterruptedException {
        return acquire(name, value, ttl, NO_TIMEOUT, (lease, entry) -> new ElectedLeader(application, lease, entry))
                .orElseThrow();
    }

    /**
     * Reads the key of an election's leader or of a lock's holder, linearizably. The key has the leader's value, and
     * its create revision is the fencing token. Completes with empty if there is no candidate.
     */
    public CompletableFuture<Optional<KeyValue>> leader(String name) {
        return queue(application, name)
                .first(0)
                .thenApply(found -> found.kvs().stream().findFirst());
    }

    private FencedLock fencedLock(RenewingLease lease, QueueEntry entry) {
        return new FencedLock(application, lease, entry);
    }

    private static WaitQueue queue(StoreClient store, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a lock or election must not be empty");
        }
        return new WaitQueue(store, Bytes.utf8(name));
    }

    /**
     * Joins the wait queue of a lock or election, with a new lease. Every failure closes that lease, so that even a key
     * whose write has an unknown outcome cannot block the queue for longer than the TTL.
     */
    private <T> Optional<T> acquire(
            String name, Bytes value, Duration ttl, long timeoutNanos, BiFunction<RenewingLease, QueueEntry, T> holder)
            throws InterruptedException {
        WaitQueue queue = queue(store, name);
        RenewingLease lease = lease(ttl);
        try {
            Waiter.Acquired acquired = awaitFirst(queue, lease, value, timeoutNanos);
            HolderWatch watch = new HolderWatch(store, queue, acquired.entry(), LockThreads.REQUESTS, lease::lose);
            LockThreads.REQUESTS.execute(() -> watch.watchAfter(acquired.revision()));
            var unused = lease.ended().thenRunAsync(watch::close, LockThreads.REQUESTS);
            return Optional.of(holder.apply(lease, acquired.entry()));
        } catch (TimeoutException e) {
            lease.close();
            return Optional.empty();
        } catch (InterruptedException | RuntimeException e) {
            lease.close();
            throw e;
        }
    }

    private Waiter.Acquired awaitFirst(WaitQueue queue, RenewingLease lease, Bytes value, long timeoutNanos)
            throws InterruptedException, TimeoutException {
        Waiter waiter = Waiter.await(store, queue, lease.id(), value, LockThreads.REQUESTS);
        CompletableFuture<DatastoreException> ended = lease.ended();
        CompletableFuture<Object> decided = CompletableFuture.anyOf(waiter.acquired(), ended);
        try {
            LockThreads.await(CompletableFuture.anyOf(decided, waiter.queued()));
            decided.get(timeoutNanos, TimeUnit.NANOSECONDS);
            if (!lease.isAlive()) {
                throw ended.join();
            }
            return waiter.acquired().join();
        } catch (ExecutionException e) {
            throw LockThreads.asDatastoreException(e);
        } catch (InterruptedException | TimeoutException | RuntimeException e) {
            waiter.cancel(e); // close the watch even if this member never sees the lease revoked
            throw e;
        }
    }
}
