package io.quorlite.internal.sql.common;

import io.quorlite.common.internal.HeapBudget;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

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
    private static final Semaphore FREE_KIB = new Semaphore(TOTAL_KIB);

    /** Held by the first of the waiting statements. */
    private static final ReentrantLock QUEUE = new ReentrantLock(true);

    private static long grantNanos = System.nanoTime(); // guarded by QUEUE

    private final AtomicInteger kib;

    private MemoryReservation(int kib) {
        this.kib = new AtomicInteger(kib);
    }

    /**
     * Waits for a share, in the order of arrival.
     *
     * @throws SqlFailure if no statement has got a share for several seconds, or the thread is interrupted
     */
    static MemoryReservation of(int bytes) throws SqlFailure {
        int wanted = bytes >> 10;
        if (wanted == 0) {
            return NONE;
        }
        try {
            if ((!QUEUE.isLocked() && FREE_KIB.tryAcquire(wanted)) || await(wanted)) {
                return new MemoryReservation(wanted);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        }
        throw SqlFailure.ofLimit(
                SqlFailure.NO_MEMORY,
                "the statement did not start, because other SQL statements have kept the " + (TOTAL_KIB >> 10)
                        + " MiB of native memory for large values for " + WAIT_SECONDS + " seconds; retry later");
    }

    private static boolean await(int wanted) throws InterruptedException {
        long arrivalNanos = System.nanoTime();
        QUEUE.lockInterruptibly();
        try {
            long now = System.nanoTime();
            long stalledNanos = Math.min(now - arrivalNanos, now - grantNanos);
            boolean granted = FREE_KIB.tryAcquire(
                    wanted, TimeUnit.SECONDS.toNanos(WAIT_SECONDS) - stalledNanos, TimeUnit.NANOSECONDS);
            grantNanos = granted ? System.nanoTime() : grantNanos;
            return granted;
        } finally {
            QUEUE.unlock();
        }
    }

    /** Returns the share. Idempotent. */
    void release() {
        if (kib.get() > 0) {
            FREE_KIB.release(kib.getAndSet(0));
        }
    }
}
