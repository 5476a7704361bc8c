package io.quorlite.mvcc;

import io.quorlite.internal.support.Excerpt;
import java.util.List;

/**
 * A transaction: if all compares hold, the success operations run in order; otherwise the failure operations do. It is
 * applied atomically, in one main revision.
 */
public record Txn(List<Compare> compares, List<Op> success, List<Op> failure) {
    /**
     * The maximum nesting depth of transactions. With the default limit on operations per transaction, a request cannot
     * reach this depth. It is low enough that recursion fits any thread's stack.
     */
    public static final int DEPTH_MAX = 200;

    public Txn {
        compares = List.copyOf(compares);
        success = List.copyOf(success);
        failure = List.copyOf(failure);
    }

    public static Txn of(Op op) {
        return new Txn(List.of(), List.of(op), List.of());
    }

    /** Returns whether neither branch contains a write, at any nesting depth. */
    public boolean isReadOnly() {
        return success.stream().allMatch(Txn::reads) && failure.stream().allMatch(Txn::reads);
    }

    /** Returns a short description for messages and logs. */
    @Override
    public String toString() {
        return "Txn[compares=" + Excerpt.of(compares) + ", success=" + Excerpt.of(success) + ", failure="
                + Excerpt.of(failure) + "]";
    }

    private static boolean reads(Op op) {
        return op instanceof Op.Range
                || (op instanceof Op.Nested nested && nested.txn().isReadOnly());
    }
}
