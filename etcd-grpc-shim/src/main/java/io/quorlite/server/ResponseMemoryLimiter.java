package io.quorlite.server;

import io.quorlite.datastore.DatastoreException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the memory of unread responses and of range responses under construction, over all clients. Above the limit,
 * new ranges are rejected, and the stalled clients with the most unread data are disconnected. This protects the memory
 * of the store and its peer connections. Other responses are counted but never rejected, because they report operations
 * that have already happened. Thread-safe.
 */
public final class ResponseMemoryLimiter {
    /** The error message for a rejected range. The request had no effect and may be retried. */
    static final String REJECTION_MESSAGE =
            "the memory limit for responses is reached, by this response or by others that clients"
                    + " have not read yet; request fewer keys with a limit, or retry later";

    /** The message for a client that is disconnected. */
    static final String DISCONNECT_MESSAGE =
            "the server closed the connection to free the memory of responses that this client has"
                    + " not read; reconnect and read responses promptly";

    /** The fraction of the limit (one quarter) that disconnecting clients aims to free. */
    private static final int FREED_DIVISOR = 4;

    private final long bytesMax;
    private final LongAdder bytes = new LongAdder();
    private final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();
    /** Whether a request was rejected and less than a quarter of the limit has been free since. */
    private volatile boolean rejected;

    public ResponseMemoryLimiter(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(ClientConnection connection) {
        connections.add(connection);
    }

    void remove(ClientConnection connection) {
        connections.remove(connection);
    }

    /** Adds {@code more} bytes to the usage without checking the limit. A negative value releases memory. */
    void count(long more) {
        bytes.add(more);
    }

    /**
     * Reserves memory for part of a range response or of a request. Release it with {@link #count}.
     *
     * @throws DatastoreException if the limit would be exceeded
     */
    void reserve(long more) {
        if (bytes.sum() + more > bytesMax) {
            rejected = true;
            throw rejection();
        }
        bytes.add(more);
    }

    /**
     * Checks that a response of {@code size} bytes fits within the limit. Use it only for responses to reads. Small
     * responses always pass, as small ranges do.
     *
     * @throws DatastoreException if the limit would be exceeded
     */
    public void requireCapacity(long size) {
        if (size >= ResponseChunkPool.CHUNK_BYTES && bytes.sum() + size > bytesMax) {
            rejected = true;
            throw rejection();
        }
    }

    private static DatastoreException rejection() {
        return new DatastoreException(DatastoreException.Kind.OVERLOADED, REJECTION_MESSAGE);
    }

    /** Returns whether a failure was caused by this memory limit. */
    static boolean isRejection(Throwable failure) {
        return REJECTION_MESSAGE.equals(failure.getMessage())
                || (failure.getCause() != null && isRejection(failure.getCause()));
    }

    public long bytes() {
        return bytes.sum();
    }

    /**
     * Checks for stalled clients; must be called once a second. If memory is low, disconnects the clients that have
     * read nothing for {@link ClientConnection#STALLED_CHECKS} checks, largest unread size first.
     */
    void evictStalledClients() {
        List<Stalled> stalled = connections.stream()
                .filter(ClientConnection::isStalled)
                .map(connection -> new Stalled(connection, connection.unreadBytes()))
                .sorted(Comparator.comparingLong(Stalled::bytes).reversed())
                .toList();
        long excess = bytes.sum() - bytesMax + bytesMax / FREED_DIVISOR;
        if (excess <= 0) {
            rejected = false;
        }
        if (!rejected && excess <= bytesMax / FREED_DIVISOR) {
            return;
        }
        for (Stalled client : stalled) {
            if (excess <= 0) {
                break;
            }
            excess -= client.bytes();
            client.connection().evict(DISCONNECT_MESSAGE);
        }
    }

    /**
     * A stalled connection.
     *
     * @param bytes its unread bytes at the time of the check
     */
    private record Stalled(ClientConnection connection, long bytes) {}
}
