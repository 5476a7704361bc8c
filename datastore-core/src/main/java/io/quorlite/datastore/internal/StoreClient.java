package io.quorlite.datastore.internal;

import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Rights;
import io.quorlite.internal.concurrent.Callbacks;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.watch.CallerWatches;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import io.quorlite.watch.WatchSink;
import io.quorlite.watch.WatchStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A view of a {@link MemberStore} that makes every request with the permissions of one {@link Caller}. Its methods
 * behave like the store's methods of the same name, but their futures also fail with an {@link AuthException} if the
 * caller lacks permission. Cheap to create. Thread-safe; no method blocks.
 */
public final class StoreClient {
    private final Callbacks callbacks;
    private final MemberNode node;
    private final Caller caller;

    public StoreClient(MemberNode node, Caller caller, Callbacks callbacks) {
        this.callbacks = callbacks;
        this.node = node;
        this.caller = caller;
    }

    public Caller caller() {
        return caller;
    }

    /**
     * Returns the caller's permissions according to this member's local state, for authorizing operations outside the
     * store.
     */
    public Rights rights() {
        return node.state().auth().rights(caller);
    }

    /** Returns the API for administering users and roles on behalf of the caller. */
    public Accounts accounts() {
        return new Accounts(node.state()::auth, node.records(), node.accountChanges(), caller, callbacks);
    }

    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        return callbacks.after(node.writes().put(put, caller));
    }

    public CompletableFuture<OpResult.DeleteRange> delete(Op.DeleteRange delete) {
        return callbacks.after(node.writes().delete(delete, caller));
    }

    public CompletableFuture<TxnResult> txn(Txn txn, ReadLevel level) {
        return callbacks.after(
                txn.isReadOnly()
                        ? node.reads().txn(txn, node.config().operationsMax(), level, caller)
                        : node.writes().txn(txn, caller));
    }

    public CompletableFuture<RangeResult> range(Op.Range range, ReadLevel level) {
        return callbacks.after(node.reads().range(range, level, caller));
    }

    public <T> CompletableFuture<T> range(Op.Range range, ReadLevel level, Supplier<RangeSink<T>> sinks) {
        return callbacks.after(node.reads().range(range, level, sinks, caller));
    }

    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return callbacks.after(node.writes().compact(revision, physical, caller));
    }

    /**
     * Raises the store's revision to at least {@code revision}, compacts the whole history, and completes with the new
     * revision. Clients that watch from an earlier revision, such as a revision that they got from another store, then
     * get a compaction error. Needs the root role.
     */
    public CompletableFuture<Long> raiseRevision(long revision) {
        return callbacks.after(ExceptionMapper.translated(node.writes().raiseRevision(revision, caller)));
    }

    /**
     * Opens a watch stream. A watch is cancelled as soon as the caller may no longer read all its keys; see
     * {@link WatchSink#denied}.
     */
    public WatchStream watch(WatchSink sink) {
        return callbacks.watch(
                sink,
                inlet -> caller instanceof Caller.Host
                        ? node.hub().open(inlet)
                        : node.hub().open(inlet, new CallerWatches(caller, node.state()::auth, node.state()::records)));
    }

    public CompletableFuture<LeaseStatus> grantLease(long id, long ttlSeconds) {
        return callbacks.after(node.writes().grantLease(id, ttlSeconds, caller));
    }

    public CompletableFuture<Long> revokeLease(long id) {
        return callbacks.after(node.writes().revokeLease(id, caller));
    }

    public CompletableFuture<Long> keepLeaseAlive(long id) {
        return callbacks.after(node.leases().renew(id, caller));
    }

    public CompletableFuture<LeaseStatus> leaseTimeToLive(long id, boolean keys) {
        return callbacks.after(node.leases().timeToLive(id, keys, caller));
    }

    public CompletableFuture<List<Long>> leases() {
        return callbacks.after(node.leases().all(caller));
    }

    /**
     * Returns the ids of all leases, with the lease that expires first at the start. Only the leader tracks expiry, so
     * other members sort by id.
     */
    public CompletableFuture<List<Long>> leasesByExpiry() {
        return callbacks.after(node.leases().allByExpiry(caller));
    }
}
