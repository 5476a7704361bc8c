package io.quorlite.internal.sql.storage;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The log index up to which the Raft apply thread has handed all entries to the SQL databases' apply queues; the
 * entries may not be applied yet. Threads can wait for it to advance. Every batch of key-value entries advances it too,
 * so an update takes no lock unless a thread is waiting. Thread-safe.
 */
final class DispatchedIndex {
    private volatile long index;
    private volatile int waiting; // number of waiting threads; written under the lock of this

    long get() {
        return index;
    }

    /** Sets the index. It decreases only when the log is replayed from an earlier entry. */
    void set(long reached) {
        index = reached;
        if (waiting > 0) { // a thread that starts waiting after this check sees the new index, and needs no wake-up
            wake();
        }
    }

    /** Wakes all waiting threads so that they recheck their conditions. */
    synchronized void wake() {
        notifyAll();
    }

    /**
     * Waits until the dispatched log index reaches {@code wanted}, or the {@link System#nanoTime} deadline
     * {@code endNanos} passes.
     *
     * @param abort a condition that ends the wait early; rechecked after each {@link #wake}
     */
    void await(long wanted, BooleanSupplier abort, long endNanos) throws InterruptedException {
        if (index >= wanted) {
            return;
        }
        synchronized (this) {
            waiting++;
            try {
                for (long left = endNanos - System.nanoTime();
                        index < wanted && !abort.getAsBoolean() && left > 0;
                        left = endNanos - System.nanoTime()) {
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                }
            } finally {
                waiting--;
            }
        }
    }
}
