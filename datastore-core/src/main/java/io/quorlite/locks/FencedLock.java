package io.quorlite.locks;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.locks.internal.QueueEntry;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An acquired cluster-wide lock with a fencing token. Acquire it with {@link Locks#lock}, and release it with
 * {@link #close}. Thread-safe; any thread may use and release the lock.
 *
 * <p>The lock is lost if its {@link RenewingLease} is lost, its key is deleted, or the store stops. A loss is
 * permanent. A thread can be paused between any check and its next write, so only {@link #write}, {@link #guard} and
 * {@link #fencingToken} protect data from a former holder.
 */
public sealed class FencedLock implements AutoCloseable permits ElectedLeader {
    private final StoreClient store;
    private final RenewingLease lease;
    private final QueueEntry entry;

    FencedLock(StoreClient store, RenewingLease lease, QueueEntry entry) {
        this.store = store;
        this.lease = lease;
        this.entry = entry;
    }

    /**
     * Returns the fencing token: the create revision of the lock's key, which is higher than the token of every earlier
     * holder. An SQL database or another system must store the highest token that it has seen, and reject lower ones.
     *
     * <p>Tokens keep rising across a restore if revisions do, which is the default. They also keep rising after a
     * recovery from the loss of the quorum.
     */
    public final long fencingToken() {
        return entry.createRevision();
    }

    /** Returns the id of the lock's lease. A key that is attached to that lease is deleted when the lease ends. */
    public final long leaseId() {
        return lease.id();
    }

    /** Returns whether the lock is neither lost nor released, from local state and the local clock. */
    public final boolean isHeld() {
        return lease.isAlive();
    }

    /**
     * Returns a condition for a {@link Txn} that is true only while the cluster has this holder's key, and therefore
     * false before the next holder acquires the lock. It is valid on every member. A restore of a backup that contains
     * the key makes the condition true again, until the restored lease expires.
     */
    public final Compare guard() {
        return entry.exists();
    }

    /**
     * Executes {@code operations} in one transaction, on the condition {@link #guard}. Use {@link Op.Nested} for
     * further conditions. Does not block.
     *
     * <p>Fails with {@link DatastoreException.Kind#KEY_NOT_FOUND}, and changes nothing, if the lock is lost or
     * released. Other failures are those of any transaction.
     */
    public final CompletableFuture<TxnResult> write(Op... operations) {
        if (!isHeld()) {
            return lease.ended().thenApply(reason -> {
                throw notHeld(String.valueOf(reason.getMessage()));
            });
        }
        return store.txn(new Txn(List.of(guard()), List.of(operations), List.of()), ReadLevel.LINEARIZABLE)
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        DatastoreException rejection = notHeld("the key was deleted");
                        lease.lose(rejection);
                        throw rejection;
                    }
                    return result;
                });
    }

    private DatastoreException notHeld(String why) {
        return new DatastoreException(
                DatastoreException.Kind.KEY_NOT_FOUND,
                "the lock or election key " + entry.key() + " is no longer held: " + why
                        + "; close it and acquire it again");
    }

    /**
     * Registers a callback that is called once, with the reason, if the lock is lost or has already been lost.
     * Releasing the lock is not a loss. Each callback runs on a new thread, so it may block and may call the store.
     */
    public final void onLost(Consumer<? super DatastoreException> callback) {
        lease.onLost(callback);
    }

    /** Releases the lock by closing its lease, as {@link RenewingLease#close} describes. Call it after a loss too. */
    @Override
    public final void close() {
        lease.close();
    }
}
