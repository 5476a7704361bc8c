package io.quorlite.faults;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorlite.testing.InconclusiveError;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Polls conditions, always with a deadline. */
public final class Waiting {
    private static final long PAUSE_MILLIS_MIN = 20;
    private static final long PAUSE_MILLIS_MAX = 500;

    private Waiting() {}

    /**
     * Polls until {@code condition} returns true. An exception counts as false. If the last poll threw, the timeout
     * error reports its exception.
     *
     * @throws AssertionError after {@code limit}; an {@link InconclusiveError} if every poll threw and the last one
     *     found the node unreachable
     */
    public static void until(String what, Duration limit, Callable<Boolean> condition) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        boolean anyPollReturned = false;
        while (true) {
            long startNanos = System.nanoTime();
            Exception last = null;
            try {
                if (condition.call()) {
                    return;
                }
                anyPollReturned = true;
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                last = e;
            }
            if (System.nanoTime() > deadlineNanos) {
                String message = "timed out after " + limit.toSeconds() + " s waiting for " + what
                        + (last == null ? "" : "; the last poll failed with " + last);
                throw !anyPollReturned && isUnreachable(last)
                        ? new InconclusiveError(message, last)
                        : new AssertionError(message, last);
            }
            // A costly poll, such as one with a TLS handshake, would otherwise take the CPU from the nodes that it
            // waits for.
            long pollMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            TimeUnit.MILLISECONDS.sleep(Math.max(PAUSE_MILLIS_MIN, Math.min(PAUSE_MILLIS_MAX, 2 * pollMillis)));
        }
    }

    private static boolean isUnreachable(@Nullable Exception failure) {
        return failure instanceof StatusRuntimeException rpc
                && (rpc.getStatus().getCode() == Status.Code.UNAVAILABLE
                        || rpc.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED);
    }
}
