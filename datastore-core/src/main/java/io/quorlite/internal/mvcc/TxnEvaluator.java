package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Evaluates etcd transactions against a {@link KeySpace}. It chooses the branches on the state before the transaction
 * and checks all preconditions before it writes anything. It then runs the chosen operations in order, and each sees
 * the effects of the earlier ones.
 *
 * <p>The rules are those of etcd 3.5 ({@code etcdserver/apply.go}, {@code mvcc/kvstore_txn.go}). Not thread-safe: an
 * instance is used only by the key space's writer thread. The static {@link #read} methods work with any reader.
 */
public final class TxnEvaluator {
    /**
     * The revision reported for a nested transaction: 0, because etcd leaves the response header of a nested
     * transaction empty.
     */
    private static final long NESTED_HEADER_REVISION = 0;

    private final KeySpace keys;
    private final LeaseAttachments leases;
    private final int subLimit;

    public TxnEvaluator(KeySpace keys, LeaseAttachments leases) {
        this(keys, leases, Revision.SUB_LIMIT);
    }

    /**
     * Creates an evaluator with a custom limit for sub revisions.
     *
     * @param subLimit the number of changes after which a transaction continues in the next main revision
     */
    TxnEvaluator(KeySpace keys, LeaseAttachments leases, int subLimit) {
        this.keys = keys;
        this.leases = leases;
        this.subLimit = subLimit;
    }

    /**
     * Applies a transaction, and completes its revision if it changed anything.
     *
     * @throws MvccException if the transaction is rejected; nothing has changed then
     */
    public AppliedTxn apply(Txn txn) {
        return apply(txn, ResultMemory.unlimited());
    }

    /**
     * Applies a transaction while limiting the memory of its result. If {@code budget} is exceeded, all writes still
     * take effect, but the remaining operations return no key-value pairs.
     *
     * @throws MvccException if the transaction is rejected; nothing has changed then
     */
    public AppliedTxn apply(Txn txn, ResultMemory.Budget budget) {
        TxnPath path = TxnPath.decide(txn, new CompareEvaluator(keys, KeySpace.LATEST, leases));
        TxnChecks checks = new TxnChecks(keys, path, keys.currentRevision());
        checks.checkPuts(txn, leases);
        checks.checkRanges(txn);
        path.rewind();
        ChangeWriter changes = new ChangeWriter(keys, leases, subLimit);
        TxnResult result = write(txn, path, changes, budget);
        changes.complete();
        return new AppliedTxn(
                new TxnResult(changes.revision(), result.succeeded(), result.results()), changes.events());
    }

    /** Deletes those of the given keys that exist, in the given order and in one revision, and returns the events. */
    public List<KeyEvent> deleteAll(Iterable<Bytes> keysToDelete) {
        ChangeWriter changes = new ChangeWriter(keys, leases, subLimit);
        for (Bytes key : keysToDelete) {
            if (keys.latest(key) != null) {
                changes.delete(key);
            }
        }
        changes.complete();
        return changes.events();
    }

    /**
     * Evaluates a read-only transaction while treating {@code current}, a fully applied main revision, as the store's
     * newest revision.
     *
     * @throws IllegalArgumentException if {@code txn} contains a write
     * @throws MvccException if a range requests a compacted or future revision, or {@code current} has been compacted
     *     in the meantime
     */
    public static TxnResult read(KeySpace keys, Txn txn, long current) {
        return read(keys, txn, current, ResultMemory.unlimited());
    }

    /**
     * Evaluates a read-only transaction while treating {@code current} as the store's newest revision.
     *
     * @throws ResultMemory.ExceededException if the result exceeds {@code budget}
     */
    public static TxnResult read(KeySpace keys, Txn txn, long current, ResultMemory.Budget budget) {
        if (!txn.isReadOnly()) {
            throw new IllegalArgumentException("not a read-only transaction");
        }
        if (current < keys.compactRevision()) {
            throw RangeEvaluator.compacted(current, keys.compactRevision());
        }
        TxnPath path = TxnPath.decide(txn, new CompareEvaluator(keys, current, null));
        new TxnChecks(keys, path, current).checkRanges(txn);
        path.rewind();
        TxnResult result = read(keys, txn, path, current, budget);
        return new TxnResult(current, result.succeeded(), result.results());
    }

    private TxnResult write(Txn txn, TxnPath path, ChangeWriter changes, ResultMemory.Budget budget) {
        boolean succeeded = path.nextSucceeded();
        List<Op> ops = TxnPath.branch(txn, succeeded);
        List<OpResult> results = new ArrayList<>(ops.size());
        for (Op op : ops) {
            results.add(write(op, path, changes, budget));
        }
        return new TxnResult(NESTED_HEADER_REVISION, succeeded, results);
    }

    private OpResult write(Op op, TxnPath path, ChangeWriter changes, ResultMemory.Budget budget) {
        if (op instanceof Op.Put put) {
            return changes.put(put, budget);
        }
        if (op instanceof Op.DeleteRange delete) {
            return changes.delete(delete, budget);
        }
        if (op instanceof Op.Range range) {
            return new OpResult.Range(range(range, changes.revision(), budget));
        }
        if (op instanceof Op.Nested nested) {
            return new OpResult.Nested(write(nested.txn(), path, changes, budget));
        }
        throw new AssertionError(op);
    }

    private RangeResult range(Op.Range range, long revision, ResultMemory.Budget budget) {
        RangeResult result = budget.read(() -> RangeEvaluator.range(keys, range, revision, KeySpace.LATEST, budget));
        return result == null ? new RangeResult(revision, List.of(), 0, false) : result;
    }

    private static TxnResult read(KeySpace keys, Txn txn, TxnPath path, long current, ResultMemory.Budget budget) {
        boolean succeeded = path.nextSucceeded();
        List<Op> ops = TxnPath.branch(txn, succeeded);
        List<OpResult> results = new ArrayList<>(ops.size());
        for (Op op : ops) {
            if (op instanceof Op.Range range) {
                results.add(new OpResult.Range(RangeEvaluator.range(keys, range, current, current, budget)));
            } else if (op instanceof Op.Nested nested) {
                results.add(new OpResult.Nested(read(keys, nested.txn(), path, current, budget)));
            } else {
                throw new AssertionError(op);
            }
        }
        return new TxnResult(NESTED_HEADER_REVISION, succeeded, results);
    }
}
