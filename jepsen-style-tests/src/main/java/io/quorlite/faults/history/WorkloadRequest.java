package io.quorlite.faults.history;

import java.util.List;

/** A workload-level operation, such as a bank transfer. Immutable. */
public sealed interface WorkloadRequest extends RecordedRequest {
    /** An addition to a set. The element is unique within the run. */
    record SetAdd(String set, String element) implements WorkloadRequest {}

    /** A read of a whole set. */
    record SetRead(String set) implements WorkloadRequest {}

    /** A transaction that reads lists and appends to them. Its response is a {@link Response.ListTxnResult}. */
    record ListTxn(List<ListStep> steps) implements WorkloadRequest {
        public ListTxn {
            steps = List.copyOf(steps);
        }
    }

    /** A transfer of {@code amount} between two accounts. */
    record BankTransfer(String from, String to, long amount) implements WorkloadRequest {}

    /** An atomic read of all accounts of the bank workload. */
    record BankRead() implements WorkloadRequest {}

    /**
     * A single-key store request that is executed in SQL on a table row. It has the same response type as the store
     * request.
     */
    record InSql(StoreRequest request) implements WorkloadRequest {}

    /**
     * An operation on the table of orders, which accompanies every SQL workload. An order has a unique name and a
     * generated key, and is never deleted.
     */
    sealed interface OnOrders extends WorkloadRequest {}

    /**
     * The only transaction that tries to commit the order {@code name}. Its response is a {@link Response.OrderFound}
     * with the generated key.
     */
    record OrderInsert(String name) implements OnOrders {}

    /**
     * A transaction that looks for an order, and commits nothing. It counts as successful if the client learned
     * something: {@link Response.OrderFound} however the transaction ended, and {@link Response.OrderMissing} only if
     * the server confirmed the reads.
     */
    record OrderProbe(String name, Probe probe) implements OnOrders {}

    /** The statement with which an {@link OrderProbe} looks for an order. */
    enum Probe {
        /** A {@code SELECT} in an immediate transaction that rolls back. */
        SELECT,
        /** An {@code UPDATE ... RETURNING} in a transaction that rolls back. */
        RETURNING,
        /**
         * An {@code INSERT} of the same name in a transaction that rolls back. A UNIQUE error means that the order
         * exists.
         */
        INSERT,
        /**
         * An auto-commit batch that inserts the same name and then NULL. The kind of constraint error shows whether the
         * order exists.
         */
        BATCH
    }

    /** A read of all orders. Its response is a {@link Response.Orders}. */
    record OrdersRead() implements OnOrders {}

    /** A lock acquisition. Success means that the owner holds the lock. */
    record LockAcquire(String lock, String owner) implements WorkloadRequest {}

    /** A renewal of a held lock. Success means that the owner still holds it. */
    record LockExtend(String lock, String owner) implements WorkloadRequest {}

    /** A lock release. The owner stops relying on the lock before it sends this request. */
    record LockRelease(String lock, String owner) implements WorkloadRequest {}

    /**
     * Restores a backup into the running cluster.
     *
     * @param revision the revision at which the cluster continues
     * @param keys the number of keys in the backup
     */
    record Restore(long revision, int keys) implements WorkloadRequest {}

    /**
     * An import of {@code keys} keys from an etcd snapshot. The cluster is empty, because an empty backup was restored
     * at revision {@code restoredRevision}.
     */
    record Import(long restoredRevision, int keys) implements WorkloadRequest {}

    /**
     * Runs an SQL statement that must not harm a node, whether it succeeds or fails. Long statements are abbreviated.
     */
    record HostileSql(String sql) implements WorkloadRequest {}
}
