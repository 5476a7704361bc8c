package io.quorlite.jdbc.remote;

import java.util.concurrent.CompletableFuture;

/**
 * The transport to a {@link SessionHost}. It delivers each message at most once and returns the reply. Thread-safe and
 * non-blocking.
 */
public interface SqlTransport extends AutoCloseable {
    /** Sends a message. The future completes with the host's reply, or fails with a {@link SqlTransportException}. */
    CompletableFuture<byte[]> send(byte[] message);

    /**
     * Returns how long to keep retrying after a message is lost, or 0 if a loss means that the transport has failed
     * permanently.
     */
    int retryMillis();

    /** Returns how long the host may delay a reply before it reports that the call is still running. */
    int waitMillis();

    /** Returns the maximum message size. */
    int messageBytesMax();

    /** Returns whether the transport has ended permanently, so that no further message can reach a host. */
    default boolean isClosed() {
        return false;
    }

    /** Releases the transport after its session has ended. Idempotent. */
    @Override
    void close();
}
