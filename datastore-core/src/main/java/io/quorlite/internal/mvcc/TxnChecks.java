package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import org.jspecify.annotations.Nullable;

/**
 * Checks a transaction's preconditions before it writes anything, so that it is applied atomically. Only the branches
 * taken are checked; as in etcd 3.5, all puts are checked before all ranges. Not thread-safe; one instance per
 * transaction.
 */
final class TxnChecks {
    private final KeySpace keys;
    private final TxnPath path;
    private final long current;

    /**
     * The keys that this transaction has deleted so far; null before the first deletion. A later put with
     * {@code ignore_value} or {@code ignore_lease} on such a key must be rejected. etcd omits this check and panics at
     * the put, but a client's request must never stop a node.
     */
    private @Nullable DeletedKeys deleted;

    TxnChecks(KeySpace keys, TxnPath path, long current) {
        this.keys = keys;
        this.path = path;
        this.current = current;
    }

    /**
     * Checks the puts in the branches taken.
     *
     * @throws MvccException if a put needs a lease or key that does not exist
     */
    void checkPuts(Txn txn, LeaseAttachments leases) {
        path.rewind();
        if (isSinglePut(txn)) {
            // etcd checks the lease first for a standalone put, but the key first inside a transaction.
            Op.Put put = (Op.Put) txn.success().get(0);
            checkLease(put, leases);
            checkKey(put);
        } else {
            checkPutsOfBranch(txn, leases);
        }
    }

    /**
     * Checks the ranges in the branches taken.
     *
     * @throws MvccException if a range requests a compacted or future revision
     */
    void checkRanges(Txn txn) {
        path.rewind();
        checkRangesOfBranch(txn);
    }

    private static boolean isSinglePut(Txn txn) {
        return txn.compares().isEmpty()
                && txn.success().size() == 1
                && txn.failure().isEmpty()
                && txn.success().get(0) instanceof Op.Put;
    }

    private void checkPutsOfBranch(Txn txn, LeaseAttachments leases) {
        for (Op op : path.nextBranch(txn)) {
            if (op instanceof Op.Put put) {
                checkKey(put);
                checkLease(put, leases);
                if (deleted != null) {
                    deleted.put(put.key());
                }
            } else if (op instanceof Op.DeleteRange delete) {
                if (deleted == null) {
                    deleted = new DeletedKeys();
                }
                deleted.delete(delete.keys());
            } else if (op instanceof Op.Nested nested) {
                checkPutsOfBranch(nested.txn(), leases);
            }
        }
    }

    private void checkKey(Op.Put put) {
        if ((put.ignoreValue() || put.ignoreLease())
                && (keys.latest(put.key()) == null || (deleted != null && deleted.contains(put.key())))) {
            throw new MvccException(
                    MvccException.Kind.KEY_NOT_FOUND,
                    "ignore_value and ignore_lease require an existing key, but key " + put.key() + " does not exist");
        }
    }

    private static void checkLease(Op.Put put, LeaseAttachments leases) {
        if (put.lease() != 0 && !leases.exists(put.lease())) {
            throw new MvccException(MvccException.Kind.LEASE_NOT_FOUND, "lease " + put.lease() + " does not exist");
        }
    }

    private void checkRangesOfBranch(Txn txn) {
        for (Op op : path.nextBranch(txn)) {
            if (op instanceof Op.Range range) {
                checkRange(range);
            } else if (op instanceof Op.Nested nested) {
                checkRangesOfBranch(nested.txn());
            }
        }
    }

    /**
     * Checks that the revision requested by a range read is neither in the future nor compacted. In a transaction, a
     * negative revision that is below the compacted revision is rejected too, although a standalone range read accepts
     * it.
     */
    private void checkRange(Op.Range range) {
        if (range.revision() == 0) {
            return;
        }
        if (range.revision() > current) {
            throw RangeEvaluator.futureRevision(range.revision(), current);
        }
        if (range.revision() < keys.compactRevision()) {
            throw RangeEvaluator.compacted(range.revision(), keys.compactRevision());
        }
    }
}
