package io.quorlite.benchmarks.soak.traffic;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The signal that ends a soak run early, because of the first wrong response or a stop request. Thread-safe. */
public final class AbortSignal {
    private final CountDownLatch raised = new CountDownLatch(1);
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    /** Ends the run as failed. */
    public void raise(String what) {
        failure.compareAndSet(null, what);
        raised.countDown();
    }

    /** Ends the run without failing it. */
    public void stop() {
        raised.countDown();
    }

    /** Waits for the run to be ended. Returns false on timeout. */
    public boolean await(long nanos) throws InterruptedException {
        return raised.await(nanos, TimeUnit.NANOSECONDS);
    }

    public boolean isRaised() {
        return raised.getCount() == 0;
    }

    /** Returns the description of the first failure, or null if there was none. */
    public @Nullable String failure() {
        return failure.get();
    }
}
