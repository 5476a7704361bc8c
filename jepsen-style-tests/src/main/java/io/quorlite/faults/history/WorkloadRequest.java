package io.quorlite.faults.history;

import java.util.List;

/** An operation of a workload, told in the workload's own words. Immutable. */
public sealed interface WorkloadRequest extends Request {
    /** Adds an element, which no other call of the run adds, to a set. */
    record SetAdd(String set, String element) implements WorkloadRequest {}

    /** Reads a whole set. */
    record SetRead(String set) implements WorkloadRequest {}

    /** A transaction over lists: its answer is {@link Response.ListTxnResult}. */
    record ListTxn(List<ListStep> steps) implements WorkloadRequest {
        public ListTxn {
            steps = List.copyOf(steps);
        }
    }

    /** Moves {@code amount} between two accounts. */
    record BankTransfer(String from, String to, long amount) implements WorkloadRequest {}

    /** Reads every account at one revision. */
    record BankRead() implements WorkloadRequest {}

    /** What a call of the store would do to a single key, done to a row of a table; its answer is of the same kind. */
    record InSql(StoreRequest request) implements WorkloadRequest {}

    /** Takes a lock; ok means that the owner holds it. */
    record LockAcquire(String lock, String owner) implements WorkloadRequest {}

    /** Renews the claim on a lock that is held; ok means that it is still held. */
    record LockExtend(String lock, String owner) implements WorkloadRequest {}

    /** Gives a lock back; the owner has stopped relying on it before this is invoked. */
    record LockRelease(String lock, String owner) implements WorkloadRequest {}

    /**
     * Restores a backup into the running cluster.
     *
     * @param revision the revision at which the cluster continues
     * @param keys the number of keys in the backup
     */
    record Restore(long revision, int keys) implements WorkloadRequest {}

    /** Imports {@code keys} keys into the empty cluster that the restore to {@code restoredRevision} left. */
    record Import(long restoredRevision, int keys) implements WorkloadRequest {}

    /** Runs an SQL statement that must not harm a node, whether it succeeds or fails. Long statements are abbreviated. */
    record HostileSql(String sql) implements WorkloadRequest {}
}
