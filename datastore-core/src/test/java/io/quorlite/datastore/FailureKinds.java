package io.quorlite.datastore;

import io.quorlite.internal.support.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Extracts the error kind from a failed future. */
public final class FailureKinds {
    private FailureKinds() {}

    /** Waits up to 30 seconds for {@code future} to fail with a {@code DatastoreException}, and returns its kind. */
    public static DatastoreException.Kind kindOf(CompletableFuture<?> future) {
        try {
            Object value = future.get(30, TimeUnit.SECONDS);
            throw new AssertionError("not refused: " + value);
        } catch (ExecutionException e) {
            if (Futures.unwrap(e) instanceof DatastoreException refusal) {
                return refusal.kind();
            }
            throw new AssertionError("failed with something other than a refusal", e);
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("no answer", e);
        }
    }
}
