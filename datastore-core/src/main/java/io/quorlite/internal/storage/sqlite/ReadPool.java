package io.quorlite.internal.storage.sqlite;

import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.ProcessCaches;
import java.util.List;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A fixed-size pool of read connections, sized to the number of reading threads. A thread waits if none is free.
 * Thread-safe.
 *
 * @param <R> the type that reads the tables on one connection
 */
public final class ReadPool<R> implements AutoCloseable, ProcessCaches.Cache {
    private static final Logger log = Loggers.getLogger(ReadPool.class);
    private static final long CLOSE_WAIT_SECONDS = 10;

    private final int size;
    /**
     * The free connections in LIFO order, so that the next read gets a warm page cache and unused connections take no
     * memory.
     */
    private final LinkedBlockingDeque<ReadConnection<R>> free;

    private volatile boolean closed;

    ReadPool(List<ReadConnection<R>> connections) {
        size = connections.size();
        free = new LinkedBlockingDeque<>(connections);
        ProcessCaches.register(this);
    }

    /** Frees the page caches of the connections that are not borrowed. */
    @Override
    public void dropContent() {
        for (ReadConnection<R> connection : List.copyOf(free)) {
            if (free.remove(connection)) {
                try {
                    connection.shrinkCache();
                } finally {
                    free.addLast(connection);
                }
            }
        }
    }

    /** Runs {@code read} on a borrowed connection. */
    public <T> T read(Function<R, T> read) {
        ReadConnection<R> connection = borrow();
        try {
            try {
                return read.apply(connection.reader());
            } finally {
                connection.end();
            }
        } finally {
            free.addFirst(connection);
        }
    }

    private ReadConnection<R> borrow() {
        try {
            while (!closed) {
                // Wakes up every second to notice that the pool was closed.
                ReadConnection<R> connection = free.poll(1, TimeUnit.SECONDS);
                if (connection != null) {
                    return connection;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a read connection", e);
        }
        throw new IllegalStateException("the database is closed");
    }

    /** Closes the connections, waiting for borrowed ones to be returned. */
    @Override
    public void close() {
        closed = true;
        for (int i = 0; i < size; i++) {
            ReadConnection<R> connection = reclaim();
            if (connection == null) {
                // Closing a connection that is in use could crash the process. Leaving it open only costs a WAL
                // recovery at the next start.
                log.warn(
                        "a read is still running {} s after the database began to close; leaving its connection open",
                        CLOSE_WAIT_SECONDS);
                return;
            }
            connection.close();
        }
    }

    private @Nullable ReadConnection<R> reclaim() {
        try {
            return free.poll(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
