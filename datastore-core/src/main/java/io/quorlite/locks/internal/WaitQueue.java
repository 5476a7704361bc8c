package io.quorlite.locks.internal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The wait queue of a lock or election. Each participating client has the key {@code NAME/LEASE_ID}, and the client
 * whose key was created first holds the lock or leads the election. The key layout is etcd's, so clients that implement
 * etcd's lock and election recipes on the KV API share the same queue. Thread-safe and non-blocking.
 */
public final class WaitQueue {
    /** The TTL of the lease that is granted automatically if a lock or election request names no lease. */
    private static final long LEASE_SECONDS = 60;

    private final StoreClient store;
    private final Bytes prefix;

    public WaitQueue(StoreClient store, Bytes name) {
        this.store = store;
        this.prefix = name.concat(Bytes.utf8("/"));
    }

    /**
     * The result of a client joining the wait queue of a lock or election.
     *
     * @param entry the client's entry in the queue
     * @param revision the store's revision at the time of joining
     * @param isNew whether the client's key was created by this call
     * @param previousValue the key's previous value, or empty if the key is new
     * @param isFirst whether the client is first in the queue
     */
    record Arrival(QueueEntry entry, long revision, boolean isNew, Bytes previousValue, boolean isFirst) {}

    /**
     * Adds a client to the wait queue by creating a key for its lease, unless that key already exists.
     *
     * @param lease the client's lease, or 0 to grant a new lease
     */
    CompletableFuture<Arrival> enter(long lease, Bytes value) {
        return leased(lease).thenCompose(known -> {
            Bytes key = prefix.concat(Bytes.utf8(Long.toString(known, 16)));
            Compare absent = Compare.number(key, Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, 0);
            Op.Range first = byAge(Op.SortOrder.ASCEND, 0, 0);
            Txn txn = new Txn(
                    List.of(absent),
                    List.of(Op.Put.of(key, value, known), first),
                    List.of(Op.Range.of(KeyRange.single(key)), first));
            return store.txn(txn, ReadLevel.LINEARIZABLE).thenApply(result -> arrival(key, known, result));
        });
    }

    private CompletableFuture<Long> leased(long lease) {
        return lease != 0
                ? CompletableFuture.completedFuture(lease)
                : store.grantLease(0, LEASE_SECONDS).thenApply(LeaseStatus::id);
    }

    private static Arrival arrival(Bytes key, long lease, TxnResult result) {
        boolean isNew = result.succeeded();
        KeyValue before = isNew ? null : rows(result, 0).get(0);
        long createRevision = before == null ? result.revision() : before.createRevision();
        return new Arrival(
                new QueueEntry(key, lease, createRevision),
                result.revision(),
                isNew,
                before == null ? Bytes.EMPTY : before.value(),
                rows(result, 1).get(0).createRevision() == createRevision);
    }

    /**
     * The key directly ahead of a waiting client in the queue, as read at one revision.
     *
     * @param predecessor that key, whose deletion makes the client check the queue again; empty if the client is first
     */
    record View(long revision, List<KeyValue> predecessor) {}

    /**
     * Reads the key that is directly ahead of {@code entry} in the wait queue.
     *
     * <p>Fails with {@link DatastoreException.Kind#KEY_NOT_FOUND} if the entry's own key has been deleted.
     */
    CompletableFuture<View> readPredecessor(QueueEntry entry) {
        Txn txn = new Txn(
                List.of(),
                List.of(
                        Op.Range.of(KeyRange.single(entry.key())),
                        byAge(Op.SortOrder.DESCEND, 0, entry.createRevision() - 1)),
                List.of());
        return store.txn(txn, ReadLevel.LINEARIZABLE).thenApply(result -> {
            if (rows(result, 0).stream().noneMatch(own -> own.createRevision() == entry.createRevision())) {
                throw lost(entry);
            }
            return new View(result.revision(), rows(result, 1));
        });
    }

    /**
     * Reads the first key of the wait queue, which holds the lock or leads the election. The result has one row, or
     * none if the queue is empty. A {@code revision} of 0 means the current revision.
     */
    public CompletableFuture<RangeResult> first(long revision) {
        return store.range(byAge(Op.SortOrder.ASCEND, revision, 0), ReadLevel.LINEARIZABLE);
    }

    /**
     * Sets the value of the key of {@code entry}, as in an election's Proclaim, and completes with the store's
     * revision.
     *
     * <p>Fails with {@link DatastoreException.Kind#KEY_NOT_FOUND} if the entry's key has been deleted.
     */
    public CompletableFuture<Long> setValue(QueueEntry entry, Bytes value) {
        return leased(entry.lease())
                .thenCompose(lease ->
                        store.txn(ifPresent(entry, Op.Put.of(entry.key(), value, lease)), ReadLevel.LINEARIZABLE))
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw lost(entry);
                    }
                    return result.revision();
                });
    }

    /**
     * Removes {@code entry} from the wait queue by deleting its key, if the key still exists. Completes with the
     * store's revision.
     */
    public CompletableFuture<Long> leave(QueueEntry entry) {
        Op deletion = new Op.DeleteRange(KeyRange.single(entry.key()), false);
        return store.txn(ifPresent(entry, deletion), ReadLevel.LINEARIZABLE).thenApply(TxnResult::revision);
    }

    static DatastoreException lost(QueueEntry entry) {
        return new DatastoreException(
                DatastoreException.Kind.KEY_NOT_FOUND, "the lock or election key " + entry.key() + " was deleted");
    }

    private static Txn ifPresent(QueueEntry entry, Op change) {
        return new Txn(List.of(entry.exists()), List.of(change), List.of());
    }

    KeyRange keys() {
        return KeyRange.prefix(prefix);
    }

    /**
     * Builds a range request for the oldest or newest key of the wait queue. A nonzero {@code createdMax} is the
     * highest create revision to consider.
     */
    private Op.Range byAge(Op.SortOrder order, long revision, long createdMax) {
        return new Op.Range(
                keys(), revision, 1, Op.SortTarget.CREATE_REVISION, order, false, false, 0, 0, 0, createdMax);
    }

    private static List<KeyValue> rows(TxnResult result, int operation) {
        return ((OpResult.Range) result.results().get(operation)).result().kvs();
    }
}
