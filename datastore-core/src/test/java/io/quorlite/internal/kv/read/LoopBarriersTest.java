package io.quorlite.internal.kv.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.testing.SafetyVerdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

@SafetyVerdict
class LoopBarriersTest {
    private final List<CompletableFuture<Void>> started = new ArrayList<>();
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private boolean shutDown;
    private final Executor loop = task -> {
        if (shutDown) {
            throw new RejectedExecutionException();
        }
        tasks.add(task);
    };
    private final LoopBarriers barriers = new LoopBarriers(() -> {
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        started.add(barrier);
        return barrier;
    });

    private CompletableFuture<String> read() {
        CompletableFuture<String> result = new CompletableFuture<>();
        barriers.add(loop, result, () -> result.complete("value"));
        return result;
    }

    private void runLoop() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Test
    void readsOfOneIterationShareBarrierAndRunOnlyOnTheirLoop() {
        List<CompletableFuture<String>> reads = List.of(read(), read(), read());
        assertThat(started).isEmpty();
        runLoop();
        assertThat(started).hasSize(1);

        started.get(0).complete(null);

        assertThat(reads).noneMatch(CompletableFuture::isDone);
        assertThat(tasks).hasSize(1);
        runLoop();
        assertThat(reads).allMatch(read -> "value".equals(read.getNow(null)));
    }

    @Test
    void readNeverJoinsBarrierThatHasStarted() {
        CompletableFuture<String> early = read();
        runLoop();
        CompletableFuture<String> late = read();

        started.get(0).complete(null);
        runLoop();

        assertThat(early).isCompleted();
        assertThat(late).isNotDone();
        started.get(1).complete(null);
        runLoop();
        assertThat(late).isCompleted();
    }

    @Test
    void limitsReadsPerBarrier() {
        List<CompletableFuture<String>> reads = new ArrayList<>();
        for (int i = 0; i <= LoopBarriers.BATCH_MAX; i++) {
            reads.add(read());
        }
        runLoop();

        started.get(0).complete(null);
        runLoop();

        assertThat(started).hasSize(2);
        assertThat(reads).filteredOn(CompletableFuture::isDone).hasSize(LoopBarriers.BATCH_MAX);
    }

    @Test
    void failedBarrierFailsItsReads() {
        List<CompletableFuture<String>> reads = List.of(read(), read());
        runLoop();

        started.get(0).completeExceptionally(new DatastoreException(Kind.NO_LEADER, "scripted"));
        runLoop();

        assertThat(reads).allMatch(read -> FailureKinds.kindOf(read) == Kind.NO_LEADER);
    }

    @Test
    void failsReadsOfLoopThatHasShutDown() {
        CompletableFuture<String> waiting = read();
        runLoop();
        shutDown = true;

        started.get(0).complete(null);

        assertThat(List.of(waiting, read(), read())).allMatch(CompletableFuture::isCompletedExceptionally);
    }
}
