package io.quorlite.benchmarks.load;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * A closed-loop load generator: keeps a fixed number of operations in flight by starting a new one whenever one
 * completes. Errors are counted separately from successes.
 */
public final class ClosedLoop {
    private static final long HIGHEST_MICROS = TimeUnit.MINUTES.toMicros(1);
    private static final long POLL_MILLIS = 5;

    private final LoadOperation operation;
    private final AtomicInteger next = new AtomicInteger();

    public ClosedLoop(LoadOperation operation) {
        this.operation = operation;
    }

    /** Runs for about {@code seconds}, then waits for the operations in flight. */
    public LoadResult run(int inFlight, double seconds) throws InterruptedException {
        Run run = new Run(inFlight, (long) (seconds * 1e9));
        for (int i = 0; i < inFlight; i++) {
            run.next();
        }
        return run.end(seconds);
    }

    /** Runs until {@code done} returns true, polled every 5 ms, or until {@code secondsMax} has elapsed. */
    public LoadResult runUntil(int inFlight, double secondsMax, BooleanSupplier done) throws InterruptedException {
        Run run = new Run(inFlight, (long) (secondsMax * 1e9));
        for (int i = 0; i < inFlight; i++) {
            run.next();
        }
        while (!done.getAsBoolean() && System.nanoTime() < run.end) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        run.end = System.nanoTime();
        return run.end(0);
    }

    /** Runs one operation. Returns 1 if it succeeded within {@code secondsMax}, otherwise 0. */
    long once(double secondsMax) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        AtomicLong succeeded = new AtomicLong();
        operation.start(next.getAndIncrement(), new LoadOperation.Done() {
            @Override
            public void succeeded(long items) {
                succeeded.set(1);
                ended.countDown();
            }

            @Override
            public void failed(Throwable reason) {
                ended.countDown();
            }
        });
        boolean inTime = ended.await((long) (secondsMax * 1e3), TimeUnit.MILLISECONDS);
        return inTime ? succeeded.get() : 0;
    }

    private final class Run {
        private final long start = System.nanoTime();
        private volatile long end;
        private final CountDownLatch idle;
        private final AtomicLong operations = new AtomicLong();
        private final AtomicLong items = new AtomicLong();
        private final AtomicLong errors = new AtomicLong();
        private final Histogram latency = new ConcurrentHistogram(HIGHEST_MICROS, 3);

        Run(int inFlight, long nanos) {
            this.end = start + nanos;
            this.idle = new CountDownLatch(inFlight);
        }

        LoadResult end(double secondsToGo) throws InterruptedException {
            if (!idle.await((long) secondsToGo + 60, TimeUnit.SECONDS)) {
                throw new IllegalStateException("requests are still in flight a minute after the end of the run");
            }
            return new LoadResult(operations.get(), items.get(), errors.get(), System.nanoTime() - start, latency);
        }

        void next() {
            long sent = System.nanoTime();
            if (sent >= end) {
                idle.countDown();
                return;
            }
            operation.start(next.getAndIncrement(), new LoadOperation.Done() {
                @Override
                public void succeeded(long count) {
                    latency.recordValue(Math.min(HIGHEST_MICROS, (System.nanoTime() - sent) / 1_000));
                    operations.incrementAndGet();
                    items.addAndGet(count);
                    next();
                }

                @Override
                public void failed(Throwable reason) {
                    errors.incrementAndGet();
                    next();
                }
            });
        }
    }
}
