package io.quorlite.internal.raft.jraft;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Simulates the sync latency of a disk for in-memory stores. */
final class SlowDisk {
    volatile int syncMillis;

    void sync() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(syncMillis);
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
