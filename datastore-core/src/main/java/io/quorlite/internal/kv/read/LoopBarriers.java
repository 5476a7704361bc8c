package io.quorlite.internal.kv.read;

import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.support.RequestLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs linearizable reads on the {@link RequestLoop} that received them, after a read barrier. The reads of one
 * iteration of the loop share a barrier, which starts after the last of them has arrived. The thread that completes the
 * barrier, usually the peer event loop, only queues one task for all of them, so clients' reads do not delay its
 * heartbeats. Thread-safe; does not block.
 */
final class LoopBarriers {
    /** The limit of reads that share a barrier, and so of the reads that one task of the loop runs. */
    static final int BATCH_MAX = 256;

    private record WaitingRead(CompletableFuture<?> result, Runnable read) {}

    private final Supplier<CompletableFuture<Void>> barriers;

    /** The reads that the calling event loop has collected for its next read barrier; null if there are none. */
    private final ThreadLocal<@Nullable List<WaitingRead>> open = new ThreadLocal<>();

    /** @param barriers starts a read barrier */
    LoopBarriers(Supplier<CompletableFuture<Void>> barriers) {
        this.barriers = barriers;
    }

    /**
     * Runs {@code read} on {@code loop} after a barrier, or fails {@code result}. Must be called on that loop.
     *
     * @param read completes {@code result}, now or later; must not block or throw
     */
    void add(Executor loop, CompletableFuture<?> result, Runnable read) {
        List<WaitingRead> batch = open.get();
        if (batch != null && batch.size() < BATCH_MAX) {
            batch.add(new WaitingRead(result, read));
            return;
        }
        List<WaitingRead> begun = new ArrayList<>();
        begun.add(new WaitingRead(result, read));
        if (execute(loop, begun, () -> startBarrier(loop, begun))) {
            open.set(begun);
        }
    }

    private void startBarrier(Executor loop, List<WaitingRead> batch) {
        if (open.get() == batch) {
            open.set(null); // close the batch first: the barrier does not cover later reads
        }
        CompletableFuture<Void> barrier;
        try {
            barrier = barriers.get();
        } catch (RuntimeException e) {
            fail(batch, ExceptionMapper.of(e));
            return;
        }
        var unused = barrier.whenComplete((passed, failure) -> {
            if (failure != null) {
                execute(loop, batch, () -> fail(batch, ExceptionMapper.of(failure)));
            } else {
                execute(
                        loop,
                        batch,
                        () -> batch.forEach(waiting -> waiting.read().run()));
            }
        });
    }

    /** Queues {@code task}. If the loop has shut down, fails the batch and returns false. */
    private static boolean execute(Executor loop, List<WaitingRead> batch, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            fail(batch, ReadOutcomes.overloaded());
            return false;
        }
    }

    private static void fail(List<WaitingRead> batch, Throwable reason) {
        batch.forEach(waiting -> waiting.result().completeExceptionally(reason));
    }
}
