package io.quorlite.faults.cluster;

import java.util.concurrent.TimeUnit;

/** A rate limiter without bursts: unused permits do not accumulate. Thread-safe. */
final class Turns {
    private final long spaceNanos;
    private long nextNanos = System.nanoTime();

    Turns(int perSecond) {
        spaceNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
    }

    void await() throws InterruptedException {
        long mine;
        synchronized (this) {
            mine = Math.max(nextNanos, System.nanoTime());
            nextNanos = mine + spaceNanos;
        }
        TimeUnit.NANOSECONDS.sleep(mine - System.nanoTime());
    }
}
