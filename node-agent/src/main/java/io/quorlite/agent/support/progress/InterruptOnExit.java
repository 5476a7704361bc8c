package io.quorlite.agent.support.progress;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Interrupts the creating thread on Ctrl-C or SIGTERM, and delays the exit until that thread has cleaned up. */
public final class InterruptOnExit implements AutoCloseable {
    private static final long CLEANUP_SECONDS = 5;

    private final Thread worker = Thread.currentThread();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ExitHook hook = new ExitHook(this::interruptAndWait);

    private void interruptAndWait() {
        worker.interrupt();
        try {
            var unused = closed.await(CLEANUP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        hook.close();
    }
}
