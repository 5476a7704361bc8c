package io.quorlite.internal.raft;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers share one execution (a round) of an asynchronous operation, such as ReadIndex, with one round
 * in flight at a time. A caller that arrives during a round gets the result of the <em>next</em> round, because the
 * current result may predate its request. Thread-safe; the lock is never held while a round starts or completes.
 */
final class RequestCoalescer<T> {
    private final Supplier<CompletableFuture<T>> round;
    private @Nullable CompletableFuture<T> inFlight; // the result of the execution in flight
    // the result of the next execution, shared by the callers that arrived after the current one began
    private @Nullable CompletableFuture<T> next;
    private boolean running;

    RequestCoalescer(Supplier<CompletableFuture<T>> round) {
        this.round = round;
    }

    CompletableFuture<T> join() {
        CompletableFuture<T> joined;
        boolean starts;
        synchronized (this) {
            if (next == null) {
                next = new CompletableFuture<>();
            }
            joined = next;
            starts = !running;
            running = true;
        }
        if (starts) {
            runNext();
        }
        return joined;
    }

    /**
     * Fails the shared operation that is in flight with {@code reason}. The operation is then started again if further
     * callers are waiting.
     */
    void failCurrent(Throwable reason) {
        CompletableFuture<T> failed;
        synchronized (this) {
            failed = inFlight;
        }
        if (failed != null) {
            failed.completeExceptionally(reason);
        }
    }

    /**
     * Runs the shared operation for the waiting callers, repeating until an execution stays in flight or no caller is
     * waiting. Loops, because an execution may complete immediately.
     */
    private void runNext() {
        while (true) {
            CompletableFuture<T> waiting;
            synchronized (this) {
                waiting = next;
                next = null;
                inFlight = null;
                if (waiting == null) {
                    running = false;
                    return;
                }
            }
            CompletableFuture<T> result = start();
            synchronized (this) {
                inFlight = result;
            }
            if (!result.isDone()) {
                result.whenComplete((value, error) -> {
                    finish(waiting, value, error);
                    runNext();
                });
                return;
            }
            result.whenComplete((value, error) -> finish(waiting, value, error));
        }
    }

    private CompletableFuture<T> start() {
        try {
            return round.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <T> void finish(CompletableFuture<T> waiting, T value, @Nullable Throwable error) {
        if (error == null) {
            waiting.complete(value);
        } else {
            waiting.completeExceptionally(error);
        }
    }
}
