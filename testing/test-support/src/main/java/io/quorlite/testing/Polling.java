package io.quorlite.testing;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Polls a condition in the test's own JVM, with a deadline that only a failing test reaches. */
public final class Polling {
    private static final long DEADLINE_SECONDS = 60;
    private static final long PAUSE_MILLIS_MAX = 20;

    private Polling() {}

    /**
     * Waits until the condition holds. The pause between polls grows from 1 to 20 ms. An unchecked exception of the
     * condition is rethrown unchanged, and a checked one as the cause of an {@link IllegalStateException}.
     *
     * @param what the awaited state, for the failure message
     * @throws AssertionError if the condition does not hold within a minute
     */
    public static void await(String what, Callable<Boolean> condition) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
        try {
            for (long polls = 0; !condition.call(); polls++) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new AssertionError("timed out after " + DEADLINE_SECONDS + " s waiting for " + what);
                }
                Thread.sleep(Math.min(PAUSE_MILLIS_MAX, 1 + polls / 10));
            }
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("failed while waiting for " + what, e);
        }
    }
}
