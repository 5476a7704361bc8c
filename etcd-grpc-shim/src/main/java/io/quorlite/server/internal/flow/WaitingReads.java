package io.quorlite.server.internal.flow;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.Futures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Queues the reads that have run out of memory because of other responses, and repeats them one at a time when memory
 * is free. A read's size is unknown until it has run, so every read first runs without waiting. A waiting read holds
 * neither a thread nor rows. Thread-safe.
 */
public final class WaitingReads {
    /** How long reads wait while none of them is served. Clients that have stopped reading are disconnected sooner. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    static final int WAITING_MAX = 1_000;

    private static final long POLL_MILLIS = 10;

    /** The divisor of the memory limit that gives the share which small responses may occupy at any time. */
    private static final int BUSY_DIVISOR = 16;

    private final ResponseMemoryLimiter memory;
    private final long timeoutNanos;
    private final long awaitableBytes;
    private final Queue<Waiting<?>> queue = new ArrayDeque<>(); // guarded by itself; only its head runs
    private volatile long servedNanos = System.nanoTime();

    public WaitingReads(ResponseMemoryLimiter memory, Duration timeout) {
        this.memory = memory;
        this.timeoutNanos = timeout.toNanos();
        this.awaitableBytes = memory.bytesMax() - memory.bytesMax() / BUSY_DIVISOR;
    }

    /** A read without side effects. */
    public interface Read<T> {
        CompletableFuture<T> attempt();

        /** Returns the size that the response of the last attempt had reached, in bytes. */
        long reachedBytes();

        boolean isCancelled();
    }

    /**
     * Runs {@code read}. The result fails for lack of memory if the read does not fit alone, the queue is full, or the
     * timeout expires.
     */
    public <T> CompletableFuture<T> run(Read<T> read) {
        CompletableFuture<T> first = read.attempt();
        return first.isDone() && !first.isCompletedExceptionally()
                ? first
                : first.exceptionallyCompose(failure -> enqueue(read, failure));
    }

    private <T> CompletableFuture<T> enqueue(Read<T> read, Throwable failure) {
        synchronized (queue) {
            if (!mayFitLater(read, failure) || queue.size() >= WAITING_MAX) {
                return CompletableFuture.failedFuture(failure);
            }
            Waiting<T> waiting = new Waiting<>(read, failure);
            queue.add(waiting);
            if (queue.size() == 1) {
                waiting.pollAfter(0);
            }
            return waiting.result;
        }
    }

    private boolean mayFitLater(Read<?> read, Throwable failure) {
        if (ResponseMemoryLimiter.isRejection(failure)) {
            return read.reachedBytes() <= awaitableBytes;
        }
        return Futures.unwrap(failure) instanceof DatastoreException error
                && error.isResultTooLarge()
                && error.kind() == DatastoreException.Kind.OVERLOADED;
    }

    private final class Waiting<T> {
        final CompletableFuture<T> result = new CompletableFuture<>();
        private final long queuedNanos = System.nanoTime();
        private final Read<T> read;
        private final Throwable rejection;
        private long neededBytes = ResponseChunkPool.CHUNK_BYTES;

        Waiting(Read<T> read, Throwable rejection) {
            this.read = read;
            this.rejection = rejection;
        }

        void pollAfter(long millis) {
            CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::poll);
        }

        private void poll() {
            // Doubling limits the work of the failed attempts to about that of the last attempt.
            neededBytes = Math.min(awaitableBytes, Math.max(neededBytes, 2 * read.reachedBytes()));
            long now = System.nanoTime();
            if (read.isCancelled() || Math.min(now - queuedNanos, now - servedNanos) > timeoutNanos) {
                fail(rejection);
            } else if (memory.bytesMax() - memory.bytes() < neededBytes) {
                memory.demand(neededBytes);
                pollAfter(POLL_MILLIS);
            } else {
                memory.demand(0);
                var unused = CompletableFuture.completedFuture(read)
                        .thenCompose(Read::attempt)
                        .whenComplete(this::attempted);
            }
        }

        private void attempted(T value, @Nullable Throwable failure) {
            if (failure == null) {
                servedNanos = System.nanoTime();
                result.complete(value);
                startNext();
            } else if (mayFitLater(read, failure)) {
                pollAfter(POLL_MILLIS);
            } else {
                fail(failure);
            }
        }

        private void fail(Throwable failure) {
            memory.demand(0);
            result.completeExceptionally(failure);
            startNext();
        }
    }

    private void startNext() {
        synchronized (queue) {
            queue.remove();
            if (!queue.isEmpty()) {
                queue.element().pollAfter(0);
            }
        }
    }
}
