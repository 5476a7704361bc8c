package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.util.BitSet;
import java.util.List;

/**
 * The branches that a transaction and its nested transactions take. As in etcd ({@code compareToPath}), all are decided
 * before anything is written. Decisions are stored in depth-first order, and each traversal of the transaction reads
 * them in that order. Not thread-safe.
 */
final class TxnPath {
    private final BitSet succeeded = new BitSet(1);
    private int size;
    private int next;

    private TxnPath() {}

    static TxnPath decide(Txn txn, CompareEvaluator compares) {
        TxnPath path = new TxnPath();
        path.add(txn, compares);
        return path;
    }

    private void add(Txn txn, CompareEvaluator compares) {
        boolean holds = compares.allHold(txn.compares());
        succeeded.set(size++, holds);
        for (Op op : branch(txn, holds)) {
            if (op instanceof Op.Nested nested) {
                add(nested.txn(), compares);
            }
        }
    }

    /** Restarts reading the recorded branch decisions at the outermost transaction. */
    void rewind() {
        next = 0;
    }

    /**
     * Returns whether the next (nested) transaction, in depth-first order, takes its success branch, and advances past
     * it.
     */
    boolean nextSucceeded() {
        return succeeded.get(next++);
    }

    /**
     * Returns the operations of the branch that {@code txn} takes, and advances past it. {@code txn} must be the next
     * (nested) transaction in depth-first order.
     */
    List<Op> nextBranch(Txn txn) {
        return branch(txn, nextSucceeded());
    }

    static List<Op> branch(Txn txn, boolean succeeded) {
        return succeeded ? txn.success() : txn.failure();
    }
}
