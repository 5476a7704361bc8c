package io.quorlite.turns;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.StoreClient;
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
 * The wait queue of a lock or election. Each participant has a key below the name, derived from its lease ID, and the
 * oldest key holds the lock. The key layout is etcd's, so clients that implement etcd's recipes on the KV API share the
 * same queue. Thread-safe and non-blocking.
 */
public final class WaitQueue {
    /** The TTL of the lease that is granted to a participant without one. */
    private static final long LEASE_SECONDS = 60;

    private final StoreClient store;
    private final Bytes prefix;

    public WaitQueue(StoreClient store, Bytes name) {
        this.store = store;
        this.prefix = name.concat(Bytes.utf8("/"));
    }

    /**
     * The result of joining the queue.
     *
     * @param revision the store's revision at the time of joining
     * @param isNew whether the participant's key was created by this call
     * @param says the key's previous value, or empty if the key is new
     * @param isFirst whether the participant is first in the queue
     */
    record Arrival(QueueEntry place, long revision, boolean isNew, Bytes says, boolean isFirst) {}

    /** Appends a key for the lease to the queue, or finds the lease's existing key. */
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
        long since = before == null ? result.revision() : before.createRevision();
        return new Arrival(
                new QueueEntry(key, lease, since),
                result.revision(),
                isNew,
                before == null ? Bytes.EMPTY : before.value(),
                rows(result, 1).get(0).createRevision() == since);
    }

    /**
     * A participant's view of the queue at one revision.
     *
     * @param before the immediate predecessor, whose deletion requires another check; empty if the participant is first
     */
    record View(long revision, List<KeyValue> before) {}

    /**
     * Reads the immediate predecessor of {@code place}.
     *
     * <p>Fails with {@link DatastoreException.Kind#KEY_NOT_FOUND} if the key of {@code place} has been deleted.
     */
    CompletableFuture<View> readPredecessor(QueueEntry place) {
        Txn txn = new Txn(
                List.of(),
                List.of(Op.Range.of(KeyRange.single(place.key())), byAge(Op.SortOrder.DESCEND, 0, place.since() - 1)),
                List.of());
        return store.txn(txn, ReadLevel.LINEARIZABLE).thenApply(result -> {
            if (rows(result, 0).stream().noneMatch(own -> own.createRevision() == place.since())) {
                throw lost(place);
            }
            return new View(result.revision(), rows(result, 1));
        });
    }

    /**
     * Reads the holder's key and value: one row, or none if the queue is empty. A {@code revision} of 0 means the
     * current revision.
     */
    public CompletableFuture<RangeResult> first(long revision) {
        return store.range(byAge(Op.SortOrder.ASCEND, revision, 0), ReadLevel.LINEARIZABLE);
    }

    /**
     * Sets the value of the key of {@code place}, and completes with the store's revision.
     *
     * <p>Fails with {@link DatastoreException.Kind#KEY_NOT_FOUND} if the key has been deleted.
     */
    public CompletableFuture<Long> setValue(QueueEntry place, Bytes value) {
        return leased(place.lease())
                .thenCompose(lease ->
                        store.txn(ifPresent(place, Op.Put.of(place.key(), value, lease)), ReadLevel.LINEARIZABLE))
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw lost(place);
                    }
                    return result.revision();
                });
    }

    /** Deletes the key of {@code place} if it still exists, and completes with the store's revision. */
    public CompletableFuture<Long> leave(QueueEntry place) {
        Op deletion = new Op.DeleteRange(KeyRange.single(place.key()), false);
        return store.txn(ifPresent(place, deletion), ReadLevel.LINEARIZABLE).thenApply(TxnResult::revision);
    }

    private static DatastoreException lost(QueueEntry place) {
        return new DatastoreException(
                DatastoreException.Kind.KEY_NOT_FOUND, "the lock or election key " + place.key() + " was deleted");
    }

    private static Txn ifPresent(QueueEntry place, Op change) {
        Compare same =
                Compare.number(place.key(), Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, place.since());
        return new Txn(List.of(same), List.of(change), List.of());
    }

    KeyRange keys() {
        return KeyRange.prefix(prefix);
    }

    /**
     * Builds a range for the oldest or newest key of the queue. A nonzero {@code createdMax} is the highest create
     * revision to consider.
     */
    private Op.Range byAge(Op.SortOrder order, long revision, long createdMax) {
        return new Op.Range(
                keys(), revision, 1, Op.SortTarget.CREATE_REVISION, order, false, false, 0, 0, 0, createdMax);
    }

    private static List<KeyValue> rows(TxnResult result, int operation) {
        return ((OpResult.Range) result.results().get(operation)).result().kvs();
    }
}
