package io.quorlite.internal.sql.routing;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Counts the SQL work that depends on this member's leadership, so that a planned transfer can wait for it.
 * Thread-safe.
 */
public final class WriteDrain {
    /** How long open transactions may delay a leadership transfer. New SQL writes wait meanwhile. */
    static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final long limitNanos;
    private final LongSupplier nanoClock;
    private final AtomicInteger open = new AtomicInteger();
    private volatile boolean draining;
    private boolean closing; // guarded by this, as is the next field
    private long sinceNanos;

    /** Creates a drain that leaves most of the request timeout for the election. */
    public WriteDrain(long timeoutNanos, LongSupplier nanoClock) {
        this.limitNanos = Math.min(NANOS_MAX, timeoutNanos / 3);
        this.nanoClock = nanoClock;
    }

    /**
     * Counts a transaction or an unsent response. Call it before {@link #isDraining}, so that a drain cannot miss it.
     */
    void enter() {
        open.incrementAndGet();
    }

    void leave() {
        open.decrementAndGet();
    }

    public boolean isDraining() {
        return draining;
    }

    /** Starts or continues to drain, and returns whether the transfer may proceed. */
    public synchronized boolean advance() {
        if (!draining) {
            draining = true;
            sinceNanos = nanoClock.getAsLong();
        }
        return open.get() == 0 || nanoClock.getAsLong() - sinceNanos >= limitNanos;
    }

    /** Admits new transactions again, unless the member is closing. */
    public synchronized void end() {
        draining &= closing;
    }

    /** Drains permanently, and blocks until the transfer may proceed. */
    public void awaitBeforeClose() {
        synchronized (this) {
            closing = true;
        }
        for (long waited = 0; !advance() && waited < limitNanos; waited += POLL_NANOS) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
