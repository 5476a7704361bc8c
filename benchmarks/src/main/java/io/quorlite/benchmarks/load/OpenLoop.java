package io.quorlite.benchmarks.load;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * An open-loop load generator: starts operations at a fixed rate without waiting for earlier ones. Latency is measured
 * from each operation's scheduled start, which avoids coordinated omission.
 */
public final class OpenLoop {
    private static final long HIGHEST_MICROS = TimeUnit.MINUTES.toMicros(1);
    private static final long SETTLE_SECONDS_MAX = 60;

    private final LoadOperation operation;
    private final int perSecond;
    private final AtomicInteger next = new AtomicInteger();

    public OpenLoop(LoadOperation operation, int perSecond) {
        this.operation = operation;
        this.perSecond = perSecond;
    }

    /** Runs for {@code seconds}, then waits for the operations in flight. */
    public LoadResult run(double seconds) throws InterruptedException {
        int count = (int) (seconds * perSecond);
        CountDownLatch open = new CountDownLatch(count);
        AtomicLong items = new AtomicLong();
        AtomicLong errors = new AtomicLong();
        Histogram latency = new ConcurrentHistogram(HIGHEST_MICROS, 3);
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            long due = start + i * 1_000_000_000L / perSecond;
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            operation.start(next.getAndIncrement(), new LoadOperation.Done() {
                @Override
                public void succeeded(long itemsOfOne) {
                    latency.recordValue(Math.min(HIGHEST_MICROS, (System.nanoTime() - due) / 1_000));
                    items.addAndGet(itemsOfOne);
                    open.countDown();
                }

                @Override
                public void failed(Throwable reason) {
                    errors.incrementAndGet();
                    open.countDown();
                }
            });
        }
        if (!open.await(SETTLE_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new IllegalStateException(open.getCount() + " requests got no response within a minute");
        }
        return new LoadResult(count - errors.get(), items.get(), errors.get(), System.nanoTime() - start, latency);
    }
}
