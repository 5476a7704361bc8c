package io.quorlite.internal.node;

import io.quorlite.internal.support.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a member on a dedicated thread that is never interrupted. On the caller's thread, an interrupt would abort
 * every wait, close a file in mid-write, and unlock the directory while the Raft log is still writing to it.
 * Thread-safe.
 */
final class MemberCloser {
    private static final Duration CALLBACK_MAX = Duration.ofSeconds(2);

    private final String name;
    private final Runnable work;
    private final Runnable onClosed;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final CountDownLatch notified = new CountDownLatch(1);
    private @Nullable Thread thread; // guarded by this

    /**
     * Creates the closer without starting its thread.
     *
     * @param work closes the member's components
     * @param onClosed runs after {@code work} has finished and before {@link #run} returns; may run more than once, on
     *     any thread
     */
    MemberCloser(String name, Runnable work, Runnable onClosed) {
        this.name = name;
        this.work = work;
        this.onClosed = onClosed;
    }

    /**
     * Starts closing, unless already started, and waits for it to finish. An interrupt does not end the wait; the
     * thread's interrupt status is restored afterwards.
     *
     * @return true if closing finished within {@code longest}; otherwise it continues in the background
     */
    boolean run(Duration longest) {
        if (ensureStarted() == Thread.currentThread()) {
            return true; // reentrant call from the completion callback
        }
        if (!await(ended, longest)) {
            return false;
        }
        onClosed.run();
        // The closing thread may still be completing dependent futures. The wait is short, because a callback may need
        // a lock of the caller.
        var unused = await(notified, CALLBACK_MAX);
        return true;
    }

    /** Starts closing in the background, unless already started. */
    void begin() {
        var unused = ensureStarted();
    }

    private static boolean await(CountDownLatch latch, Duration longest) {
        boolean interrupted = false;
        try {
            long end = System.nanoTime() + longest.toNanos();
            while (true) {
                try {
                    return latch.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private synchronized Thread ensureStarted() {
        if (thread == null) {
            thread = DaemonThreads.start(name + "-close", this::work);
        }
        return thread;
    }

    private void work() {
        try {
            work.run();
        } finally {
            ended.countDown();
            onClosed.run();
            notified.countDown();
        }
    }
}
