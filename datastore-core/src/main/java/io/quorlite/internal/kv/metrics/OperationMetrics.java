package io.quorlite.internal.kv.metrics;

import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.TxnResult;
import java.util.concurrent.atomic.LongAdder;

/** Counts the key operations that this member executed, both local reads and applied log entries. Thread-safe. */
public final class OperationMetrics {
    private final LongAdder ranges = new LongAdder();
    private final LongAdder puts = new LongAdder();
    private final LongAdder deletes = new LongAdder();
    private final LongAdder txns = new LongAdder();

    public void addRange() {
        ranges.increment();
    }

    /** Counts the deletion of {@code keys} keys by a lease revocation. */
    void addRevocation(int keys) {
        deletes.add(keys);
        if (keys > 1) {
            txns.increment();
        }
    }

    public void add(TxnResult result) {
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

    public long ranges() {
        return ranges.sum();
    }

    public long puts() {
        return puts.sum();
    }

    public long deletes() {
        return deletes.sum();
    }

    public long txns() {
        return txns.sum();
    }
}
