package io.quorlite.jdbc.remote;

import java.util.concurrent.CompletableFuture;

/** Takes messages to a {@link SessionHost}, each once, and brings its replies. Thread-safe; nothing blocks. */
public interface Carrier extends AutoCloseable {
    /** The host's reply to {@code message}; fails with a {@link CarrierException}. */
    CompletableFuture<byte[]> ask(byte[] message);

    /** How long another message is worth a try after one got lost; 0 where the way is gone for good then. */
    int patienceMillis();

    /** How long the host may take for a reply before it says that it still works. */
    int waitMillis();

    /** The longest message that is taken. */
    int messageBytesMax();

    /** Returns whether the transport has ended permanently, so that no further message can reach a host. */
    default boolean isClosed() {
        return false;
    }

    /** The session that it was made for is over. Idempotent. */
    @Override
    void close();
}
