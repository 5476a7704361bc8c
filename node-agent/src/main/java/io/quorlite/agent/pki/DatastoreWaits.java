package io.quorlite.agent.pki;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits up to 30 seconds for a datastore operation. Use only on threads that may block. */
final class DatastoreWaits {
    private static final Duration MAX = Duration.ofSeconds(30);

    private DatastoreWaits() {}

    /**
     * Waits for the future's result.
     *
     * @param what a description of the operation, for the error message
     * @throws IOException if the operation fails, times out or is interrupted
     */
    static <T> T get(CompletableFuture<T> future, String what) throws IOException {
        try {
            return future.get(MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(what + " failed: " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException(what + " timed out after " + MAX.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(what + " was interrupted", e);
        }
    }
}
