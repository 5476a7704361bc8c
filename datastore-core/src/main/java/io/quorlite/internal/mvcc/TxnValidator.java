package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.InvalidRequestException;
import io.quorlite.mvcc.InvalidRequestException.Kind;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.util.List;
import java.util.TreeSet;

/**
 * Rejects malformed requests before they are proposed. It runs etcd's request checks ({@code v3rpc/key.go}) in etcd's
 * order, so a request with several errors reports the same one. Stateless and thread-safe.
 */
public final class TxnValidator {
    private TxnValidator() {}

    public static void validate(Op.Range range) {
        requireKey(range.keys().from());
    }

    public static void validate(Op.Put put) {
        requireKey(put.key());
        if (put.ignoreValue() && !put.value().isEmpty()) {
            throw new InvalidRequestException(Kind.VALUE_PROVIDED, "a value must not be given with ignore_value");
        }
        if (put.ignoreLease() && put.lease() != 0) {
            throw new InvalidRequestException(Kind.LEASE_PROVIDED, "a lease must not be given with ignore_lease");
        }
    }

    public static void validate(Op.DeleteRange delete) {
        requireKey(delete.keys().from());
    }

    /**
     * Validates a transaction and all its operations.
     *
     * @param operationsMax the limit for the number of compares and for the number of operations in each branch; the
     *     largest of these numbers is subtracted from the limit for nested transactions
     * @throws InvalidRequestException for the first error found
     */
    public static void validate(Txn txn, int operationsMax) {
        checkShape(txn, operationsMax, 0);
        // Validate all operations before checking for duplicate keys.
        requireNoOverlap(txn.success());
        requireNoOverlap(txn.failure());
    }

    private static void requireNoOverlap(List<Op> ops) {
        boolean alone = ops.size() < 2 && !(ops.size() == 1 && ops.get(0) instanceof Op.Nested);
        if (!alone) { // most branches are one operation, which has nothing to overlap with
            writesOf(ops);
        }
    }

    private static void checkShape(Txn txn, int operationsMax, int depth) {
        int operations = Math.max(
                txn.compares().size(),
                Math.max(txn.success().size(), txn.failure().size()));
        if (operations > operationsMax || depth > Txn.DEPTH_MAX) {
            throw new InvalidRequestException(
                    Kind.TOO_MANY_OPERATIONS,
                    "the transaction has too many operations or is nested too deeply: " + operations
                            + " operations at depth " + depth + ", with a remaining limit of " + operationsMax);
        }
        for (Compare compare : txn.compares()) {
            requireKey(compare.range().from());
        }
        checkShapes(txn.success(), operationsMax - operations, depth);
        checkShapes(txn.failure(), operationsMax - operations, depth);
    }

    private static void checkShapes(List<Op> ops, int operationsLeft, int depth) {
        for (Op op : ops) {
            if (op instanceof Op.Range range) {
                validate(range);
            } else if (op instanceof Op.Put put) {
                validate(put);
            } else if (op instanceof Op.DeleteRange delete) {
                validate(delete);
            } else if (op instanceof Op.Nested nested) {
                checkShape(nested.txn(), operationsLeft, depth + 1);
            } else if (op instanceof Op.Invalid invalid) {
                throw new InvalidRequestException(invalid.kind(), "the transaction contains an invalid operation");
            } else {
                throw new AssertionError(op);
            }
        }
    }

    private static void requireKey(Bytes key) {
        if (key.isEmpty()) {
            throw new InvalidRequestException(Kind.EMPTY_KEY, "the key is empty");
        }
    }

    /**
     * Returns the writes of one branch, including nested transactions, and checks that no key is put twice or both put
     * and deleted. As in etcd, deletions at this level conflict with all puts, but deletions in a nested transaction
     * conflict only with puts that are checked later. Both branches of a nested transaction may put the same key,
     * because only one of them runs.
     */
    private static Writes writesOf(List<Op> ops) {
        Writes writes = new Writes();
        for (Op op : ops) {
            if (op instanceof Op.DeleteRange delete) {
                writes.addDeletion(delete.keys());
            }
        }
        for (Op op : ops) {
            if (op instanceof Op.Nested nested) {
                addInner(writes, nested.txn());
            }
        }
        for (Op op : ops) {
            if (op instanceof Op.Put put) {
                writes.addPut(put.key());
            }
        }
        return writes;
    }

    private static void addInner(Writes writes, Txn inner) {
        Writes success = writesOf(inner.success());
        Writes failure = writesOf(inner.failure());
        success.puts.forEach(writes::addPut);
        for (Bytes key : failure.puts) {
            if (success.puts.contains(key)) {
                continue; // only one of the two branches runs
            }
            writes.addPut(key);
        }
        writes.deletions.addAll(success.deletions);
        writes.deletions.addAll(failure.deletions);
    }

    /**
     * The keys that one branch of a transaction puts and the ranges that it deletes, collected to detect duplicate
     * keys.
     */
    private static final class Writes {
        private final TreeSet<Bytes> puts = new TreeSet<>();
        private final KeyRangeSet deletions = new KeyRangeSet();

        /**
         * Records a deleted range for the duplicate key check. Ignores a range without an upper bound, for
         * compatibility: etcd's check treats its range end (a single zero byte) as a key, considers the range empty,
         * and so allows puts to its keys in the same transaction.
         */
        void addDeletion(KeyRange range) {
            if (range.to() != null) {
                deletions.add(range);
            }
        }

        void addPut(Bytes key) {
            if (deletions.contains(key) || !puts.add(key)) {
                throw new InvalidRequestException(
                        Kind.DUPLICATE_KEY, "key " + key + " is written twice in one transaction");
            }
        }
    }
}
