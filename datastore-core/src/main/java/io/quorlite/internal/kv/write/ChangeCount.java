package io.quorlite.internal.kv.write;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Computes an upper bound on the number of key changes that a key-value transaction makes. One revision can number only
 * a limited count of changes (its sub-revisions); the excess would spill into the next revision, so readers could see a
 * partial transaction. Does no I/O.
 */
final class ChangeCount {
    private ChangeCount() {}

    /**
     * Returns an upper bound on the changes that {@code txn} makes to the current keys. If a quick estimate exceeds the
     * limit of one revision, a tighter bound is computed.
     *
     * @param alive counts the live keys in a range
     */
    static long atMost(Txn txn, ToLongFunction<KeyRange> alive) {
        long puts = puts(txn);
        long deletions = deletions(txn, alive);
        if (puts + deletions <= Revision.SUB_LIMIT) {
            return puts + deletions; // the usual case; avoids counting all keys, which costs more than most writes
        }
        // Even if deleted ranges overlap, the deletions cannot outnumber the live keys plus the transaction's puts.
        return puts + Math.min(deletions, alive.applyAsLong(KeyRange.all()) + puts);
    }

    private static long puts(Txn txn) {
        return Math.max(puts(txn.success()), puts(txn.failure()));
    }

    private static long puts(List<Op> branch) {
        long puts = 0;
        for (Op op : branch) {
            puts += op instanceof Op.Put ? 1 : op instanceof Op.Nested nested ? puts(nested.txn()) : 0;
        }
        return puts;
    }

    private static long deletions(Txn txn, ToLongFunction<KeyRange> alive) {
        return Math.max(deletions(txn.success(), alive), deletions(txn.failure(), alive));
    }

    private static long deletions(List<Op> branch, ToLongFunction<KeyRange> alive) {
        long deletions = 0;
        for (Op op : branch) {
            if (op instanceof Op.DeleteRange delete) {
                deletions += delete.keys().single() ? 1 : alive.applyAsLong(delete.keys());
            } else if (op instanceof Op.Nested nested) {
                deletions += deletions(nested.txn(), alive);
            }
        }
        return deletions;
    }
}
