package io.quorlite.internal.kv.write;

import io.quorlite.internal.command.Command;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Exempts kube-apiserver's writes to {@code compact_rev_key} from the storage quota, so that it can still compact a
 * full store. The apiserver writes that key before each compaction, and does not compact if the write fails.
 * Thread-safe.
 */
final class CompactionClaims {
    private static final Bytes KEY = Bytes.utf8("compact_rev_key");

    /** The size limit for the value of {@code compact_rev_key}, which is a revision in decimal digits. */
    private static final int VALUE_BYTES_MAX = 20;

    /**
     * The minimum interval between two writes of {@code compact_rev_key} that bypass the quota, so that a client cannot
     * keep growing a full store through this key.
     */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier nanoClock;
    private long nextNanos; // guarded by this

    CompactionClaims(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.nextNanos = nanoClock.getAsLong();
    }

    /**
     * Returns whether {@code command} may bypass the storage quota. That is allowed only for kube-apiserver's write to
     * {@code compact_rev_key}, which precedes each compaction, and only within a rate limit.
     */
    boolean admit(Command command) {
        return command instanceof Command.Write write && isClaim(write.txn()) && tryAcquire();
    }

    /** Returns whether {@code txn} is kube-apiserver's write to {@code compact_rev_key}. */
    static boolean isClaim(Txn txn) {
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
