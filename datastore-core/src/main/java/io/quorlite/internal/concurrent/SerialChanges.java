package io.quorlite.internal.concurrent;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs this member's read-modify-write changes to one kind of cluster metadata, such as users and roles, one at a time.
 * They then conflict only with changes made through other members. Thread-safe; no method blocks.
 */
public final class SerialChanges {
    private final String subject;
    private final long timeoutNanos;
    private final LongSupplier nanoClock;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    /**
     * Creates an empty queue of changes.
     *
     * @param subject a description of what is changed, for error messages
     * @param timeoutNanos the time after which a change is no longer attempted
     */
    public SerialChanges(String subject, long timeoutNanos, LongSupplier nanoClock) {
        this.subject = subject;
        this.timeoutNanos = timeoutNanos;
        this.nanoClock = nanoClock;
    }

    /**
     * Queues a change.
     *
     * @param attempt tries the change and completes with whether it was applied; retried if not
     */
    public CompletableFuture<Void> submit(Supplier<CompletableFuture<Boolean>> attempt) {
        long deadlineNanos = nanoClock.getAsLong() + timeoutNanos;
        CompletableFuture<Void> made = new CompletableFuture<>();
        CompletableFuture<Void> before = next(made);
        before.handle((done, failure) -> done)
                .thenCompose(ignored -> attempt(attempt, deadlineNanos))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        made.complete(null);
                    } else {
                        made.completeExceptionally(failure);
                    }
                });
        return made;
    }

    private synchronized CompletableFuture<Void> next(CompletableFuture<Void> change) {
        CompletableFuture<Void> before = last;
        last = change;
        return before;
    }

    private CompletableFuture<Void> attempt(Supplier<CompletableFuture<Boolean>> attempt, long deadlineNanos) {
        if (nanoClock.getAsLong() - deadlineNanos >= 0) {
            return CompletableFuture.failedFuture(new DatastoreException(
                    Kind.OVERLOADED,
                    "the request timed out while waiting for concurrent changes to " + subject + "; retry"));
        }
        return attempt.get()
                .thenCompose(made -> made ? CompletableFuture.completedFuture(null) : attempt(attempt, deadlineNanos));
    }
}
