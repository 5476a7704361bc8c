package io.quorlite.datastore;

import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.TxnResult;
import java.util.concurrent.atomic.LongAdder;

/** Counts the key operations that this member executed, both local reads and applied log entries. Thread-safe. */
final class OperationMetrics {
    private final LongAdder ranges = new LongAdder();
    private final LongAdder puts = new LongAdder();
    private final LongAdder deletes = new LongAdder();
    private final LongAdder txns = new LongAdder();

    void addRange() {
        ranges.increment();
    }

    /** Counts the deletion of {@code keys} keys by a lease revocation. */
    void addRevocation(int keys) {
        deletes.add(keys);
        if (keys > 1) {
            txns.increment();
        }
    }

    void add(TxnResult result) {
        if (addAll(result) > 1) {
            txns.increment();
        }
    }

    private int addAll(TxnResult result) {
        int operations = 0;
        for (OpResult one : result.results()) {
            if (one instanceof OpResult.Nested nested) {
                operations += addAll(nested.result());
            } else {
                operations++;
                (one instanceof OpResult.Put ? puts : one instanceof OpResult.Range ? ranges : deletes).increment();
            }
        }
        return operations;
    }

    long ranges() {
        return ranges.sum();
    }

    long puts() {
        return puts.sum();
    }

    long deletes() {
        return deletes.sum();
    }

    long txns() {
        return txns.sum();
    }
}
