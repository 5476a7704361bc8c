package io.quorlite.faults.history;

import java.util.List;

/** One call of the etcd API. Immutable. */
public sealed interface StoreRequest extends RecordedRequest {
    /** A put of one key. */
    record Put(String key, String value, long lease, boolean prevKv) implements StoreRequest {
        public Put(String key, String value) {
            this(key, value, 0, false);
        }
    }

    /**
     * A read of keys in ascending order.
     *
     * @param revision the revision to read at, or 0 for the latest
     * @param limit the maximum number of keys, or 0 for no limit
     * @param serializable whether the node may respond from its local, possibly stale state
     */
    record Range(RecordedRange range, long revision, long limit, boolean serializable, boolean countOnly)
            implements StoreRequest {
        public Range(RecordedRange range) {
            this(range, 0, 0, false, false);
        }
    }

    /** A delete of a key range. */
    record DeleteRange(RecordedRange range, boolean prevKv) implements StoreRequest {}

    /** A transaction that runs {@code success} if all comparisons hold, and {@code failure} otherwise. */
    record Txn(List<TxnCondition> compares, List<StoreRequest> success, List<StoreRequest> failure)
            implements StoreRequest {
        public Txn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }
    }

    /** A compaction, which discards superseded versions below {@code revision}. */
    record Compact(long revision) implements StoreRequest {}

    /** A lease grant. With {@code id} 0, the store chooses the id. */
    record LeaseGrant(long id, long ttlSeconds) implements StoreRequest {}

    /** A lease revocation, which also deletes the attached keys. */
    record LeaseRevoke(long id) implements StoreRequest {}

    /** A single renewal of a lease. */
    record LeaseKeepAlive(long id) implements StoreRequest {}

    /** A query of a lease's remaining TTL. */
    record LeaseTimeToLive(long id) implements StoreRequest {}

    /** A request for one member's key space hash at {@code revision}, or at the latest revision for 0. */
    record HashKv(long revision) implements StoreRequest {}
}
