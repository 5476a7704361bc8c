package io.quorlite.jdbc.session.internal.remote;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The client's transport to a {@link SessionHost}, the server for remote SQL sessions. It delivers each message at most
 * once and returns the reply. Thread-safe; only {@link #await} and {@link #recoverOutcome} block.
 */
public interface SqlTransport extends AutoCloseable {
    /**
     * Sends a message to the server. The future completes with the server's reply, or fails with a
     * {@link SqlTransportException}.
     */
    CompletableFuture<byte[]> send(byte[] message);

    /** Sends the message that starts a call. It is sent again only if no earlier copy can have arrived. */
    default CompletableFuture<byte[]> sendCall(long callId, byte[] message) {
        return send(message);
    }

    /** Determines the outcome of the last call after its response was lost. May block. */
    default RecoveredOutcome recoverOutcome() {
        return new RecoveredOutcome.Unknown();
    }

    /** Reports that the outcome of the last call is no longer needed. */
    default void callEnded() {}

    /**
     * Waits for a reply that {@link #send} has returned. A transport without its own thread reads the reply here.
     *
     * @param timeoutNanos {@link Long#MAX_VALUE} for no limit
     */
    default byte[] await(CompletableFuture<byte[]> reply, long timeoutNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        return timeoutNanos == Long.MAX_VALUE ? reply.get() : reply.get(timeoutNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Returns how long to keep retrying after a message is lost, or 0 if a loss means that the transport has failed
     * permanently.
     */
    int retryMillis();

    /** Returns how long the server may wait for a call to finish before it replies that the call is still running. */
    int waitMillis();

    /** Returns the maximum size in bytes of a message that this transport can send. */
    int messageBytesMax();

    /** Returns whether the transport has closed permanently, so that no further message can reach a server. */
    default boolean isClosed() {
        return false;
    }

    /** Releases the transport after its session has ended. Idempotent. */
    @Override
    void close();
}
