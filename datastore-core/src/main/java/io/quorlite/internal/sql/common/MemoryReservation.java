package io.quorlite.internal.sql.common;

import io.quorlite.jdbc.session.internal.HeapBudget;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A running statement's share of the native memory that all statements of the process may allocate before
 * {@link ResourceWatchdog} can stop them. The share covers the worst case, so the watchdog releases it early if the
 * memory does not grow. Thread-safe.
 */
final class MemoryReservation {
    static final MemoryReservation NONE = new MemoryReservation(0);

    private static final int TOTAL_KIB =
            (int) (Math.min(1L << 40, Math.max(StatementDemand.BYTES_MAX, HeapBudget.bytes())) >> 10);
    private static final int WAIT_SECONDS = 5;
    private static final Semaphore FREE_KIB = new Semaphore(TOTAL_KIB, true);

    private final AtomicInteger kib;

    private MemoryReservation(int kib) {
        this.kib = new AtomicInteger(kib);
    }

    /** Waits for a share, in the order of arrival. Returns null if other statements keep the memory for too long. */
    static @Nullable MemoryReservation of(int bytes) throws InterruptedException {
        int wanted = bytes >> 10;
        if (wanted == 0) {
            return NONE;
        }
        return FREE_KIB.tryAcquire(wanted, WAIT_SECONDS, TimeUnit.SECONDS) ? new MemoryReservation(wanted) : null;
    }

    static SqlFailure unavailable() {
        return SqlFailure.ofLimit(
                SqlFailure.NO_MEMORY,
                "the statement did not start, because other SQL statements have kept the " + (TOTAL_KIB >> 10)
                        + " MiB of native memory for large values for " + WAIT_SECONDS + " seconds; retry later");
    }

    /** Returns the share. Idempotent. */
    void release() {
        if (kib.get() > 0) {
            FREE_KIB.release(kib.getAndSet(0));
        }
    }
}
