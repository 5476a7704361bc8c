package io.quorlite.faults.cluster;

import java.util.concurrent.TimeUnit;

/** A rate limiter without bursts: unused permits do not accumulate. Thread-safe. */
public final class RateLimiter {
    private final long intervalNanos;
    private long nextNanos = System.nanoTime();

    public RateLimiter(int perSecond) {
        intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
    }

    public void await() throws InterruptedException {
        long mine;
        synchronized (this) {
            mine = Math.max(nextNanos, System.nanoTime());
            nextNanos = mine + intervalNanos;
        }
        TimeUnit.NANOSECONDS.sleep(mine - System.nanoTime());
    }
}
