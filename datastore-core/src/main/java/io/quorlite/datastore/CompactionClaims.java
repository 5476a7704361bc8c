package io.quorlite.datastore;

import io.quorlite.command.Command;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets a kube-apiserver compact a full store. Before each compaction the apiserver writes the revision to {@code compact_rev_key}, and
 * it does not compact if that write fails. Thread-safe.
 */
final class CompactionClaims {
    private static final Bytes KEY = Bytes.utf8("compact_rev_key");

    /** The value is a revision in decimal digits. */
    private static final int VALUE_BYTES_MAX = 20;

    /** Keeps a client from growing a full store through this key. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier nanoClock;
    private long nextNanos; // guarded by this

    CompactionClaims(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.nextNanos = nanoClock.getAsLong();
    }

    /** Returns whether {@code command} is such a write and may exceed the quota now. */
    boolean admit(Command command) {
        return command instanceof Command.Write write && isClaim(write.txn()) && tryAcquire();
    }

    private static boolean isClaim(Txn txn) {
        return txn.compares().size() == 1
                && txn.success().size() == 1
                && txn.success().get(0) instanceof Op.Put put
                && put.key().equals(KEY)
                && put.value().length() <= VALUE_BYTES_MAX
                && !put.ignoreValue()
                && txn.failure().stream().allMatch(Op.Range.class::isInstance);
    }

    private synchronized boolean tryAcquire() {
        long now = nanoClock.getAsLong();
        if (now - nextNanos < 0) {
            return false;
        }
        nextNanos = now + INTERVAL_NANOS;
        return true;
    }
}
