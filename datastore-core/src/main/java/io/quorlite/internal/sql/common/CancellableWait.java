package io.quorlite.internal.sql.common;

import org.jspecify.annotations.Nullable;

/**
 * Runs a blocking operation of an SQL session so that another thread can cancel it, by interrupting the blocked thread.
 * Thread-safe.
 */
public final class CancellableWait {
    private @Nullable Thread waiting; // guarded by this, as is the next field
    private boolean cancelled;

    /**
     * A blocking operation. If its thread is interrupted, it must fail with {@link SqlFailure.Kind#CANCELLED} and leave
     * the interrupt flag set.
     */
    public interface Wait {
        void run() throws SqlFailure;
    }

    /** A {@link Wait} with a result. */
    public interface WaitFor<T> {
        T run() throws SqlFailure;
    }

    public void run(Wait wait) throws SqlFailure {
        var unused = call(() -> {
            wait.run();
            return true;
        });
    }

    public <T> T call(WaitFor<T> wait) throws SqlFailure {
        synchronized (this) {
            waiting = Thread.currentThread();
        }
        try {
            return wait.run();
        } finally {
            synchronized (this) {
                waiting = null;
                if (cancelled) {
                    cancelled = false;
                    Thread.interrupted(); // clear the interrupt, which was meant only for the wait
                }
            }
        }
    }

    /** Interrupts the waiting thread, if there is one. */
    public synchronized void cancel() {
        if (waiting != null && !cancelled) {
            cancelled = true;
            waiting.interrupt();
        }
    }
}
