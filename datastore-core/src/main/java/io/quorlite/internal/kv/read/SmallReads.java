package io.quorlite.internal.kv.read;

import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.mvcc.KeySpace;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Batches the single-key and count reads that could not be served on the calling thread, so that one query fetches the
 * uncached rows of many reads. No read is delayed to form a batch. Thread-safe; does not block.
 */
final class SmallReads {
    private static final int BATCH_MAX = 64;

    /**
     * A queued read.
     *
     * @param key the key to prefetch, if the read is for its latest version; otherwise null
     */
    private record Waiting<T>(@Nullable Bytes key, Function<KeySpace, T> evaluation, CompletableFuture<T> result) {}

    private final StoreState state;
    private final Executor pool;
    private final ReadOutcomes outcomes;
    private final int workersMax;
    private final Queue<Waiting<?>> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger workers = new AtomicInteger();

    /**
     * Creates the batcher of single-key and count reads.
     *
     * @param workersMax the maximum number of {@code pool} threads that serve these reads concurrently
     */
    SmallReads(StoreState state, Executor pool, int workersMax, ReadOutcomes outcomes) {
        this.state = state;
        this.pool = pool;
        this.workersMax = workersMax;
        this.outcomes = outcomes;
    }

    /** Queues a read. A pool thread completes {@code result}. */
    <T> void add(@Nullable Bytes key, Function<KeySpace, T> evaluation, CompletableFuture<T> result) {
        if (waiting.incrementAndGet() > NodeThreads.WAITING_READS_MAX) {
            waiting.decrementAndGet();
            result.completeExceptionally(ReadOutcomes.overloaded());
            return;
        }
        queue.add(new Waiting<>(key, evaluation, result));
        beginWorker();
    }

    /**
     * Starts a task on the pool that serves queued reads, if none is running or if the queue holds more than one full
     * batch per running task.
     */
    private void beginWorker() {
        int now = workers.get();
        while (now == 0 || (now < workersMax && waiting.get() > now * BATCH_MAX)) {
            if (workers.compareAndSet(now, now + 1)) {
                try {
                    pool.execute(this::work);
                } catch (RejectedExecutionException e) {
                    workers.decrementAndGet();
                    rejectAll();
                }
                return;
            }
            now = workers.get();
        }
    }

    private void rejectAll() {
        for (Waiting<?> queued = queue.poll(); queued != null; queued = queue.poll()) {
            waiting.decrementAndGet();
            queued.result().completeExceptionally(ReadOutcomes.overloaded());
        }
    }

    private void work() {
        List<Waiting<?>> batch = new ArrayList<>(BATCH_MAX);
        while (take(batch)) {
            serve(batch);
            batch.clear();
        }
        workers.decrementAndGet();
        if (!queue.isEmpty()) { // a read arrived after the last poll, while this worker still counted as running
            beginWorker();
        }
    }

    private boolean take(List<Waiting<?>> batch) {
        while (batch.size() < BATCH_MAX) {
            Waiting<?> queued = queue.poll();
            if (queued == null) {
                break;
            }
            batch.add(queued);
        }
        waiting.addAndGet(-batch.size());
        return !batch.isEmpty();
    }

    private void serve(List<Waiting<?>> batch) {
        batch.forEach(this::tryInMemory);
        batch.removeIf(queued -> queued.result().isDone());
        if (batch.size() > 1) {
            prefetch(batch);
            batch.forEach(this::tryInMemory);
            batch.removeIf(queued -> queued.result().isDone());
        }
        batch.forEach(this::read); // read the rest singly: unbatched reads, or rows too large to cache
    }

    private <T> void tryInMemory(Waiting<T> queued) {
        outcomes.complete(queued.result(), () -> state.tryUse(store -> store.readInMemory(queued.evaluation())));
    }

    /**
     * Loads the batch's rows into the cache. A failure is not passed on: the individual reads then encounter it
     * themselves.
     */
    private void prefetch(List<Waiting<?>> batch) {
        List<Bytes> keys = new ArrayList<>(batch.size());
        for (Waiting<?> queued : batch) {
            if (queued.key() != null) {
                keys.add(queued.key());
            }
        }
        CompletableFuture<Boolean> fetched = new CompletableFuture<>();
        outcomes.complete(
                fetched,
                () -> state.use(store -> {
                    store.prefetch(keys);
                    return true;
                }));
    }

    private <T> void read(Waiting<T> queued) {
        outcomes.complete(queued.result(), () -> state.use(store -> store.read(queued.evaluation())));
    }
}
