package io.quorlite.internal.raft.membership;

import io.quorlite.internal.raft.state.FatalFailures;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the Raft log the peer addresses that an operator changed while this member was stopped
 * ({@link AddressMoves}), once the cluster has a leader again. Used by one thread.
 */
public final class MovePublisher {
    private static final long RETRY_MILLIS = 250;

    private final MemberRegistry registry;
    private final Supplier<CompletableFuture<Long>> readIndex;
    private final LongSupplier appliedIndex;
    private final Consumer<byte[]> propose;
    private final FatalFailures failures;
    private @Nullable CompletableFuture<Long> caughtUpIndex;

    /**
     * Creates the component that writes changed peer addresses to the Raft log.
     *
     * @param propose proposes an entry, which may be lost
     */
    public MovePublisher(
            MemberRegistry registry,
            Supplier<CompletableFuture<Long>> readIndex,
            LongSupplier appliedIndex,
            Consumer<byte[]> propose,
            FatalFailures failures) {
        this.registry = registry;
        this.readIndex = readIndex;
        this.appliedIndex = appliedIndex;
        this.propose = propose;
        this.failures = failures;
    }

    /**
     * Proposes the changed peer addresses on {@code worker}, and retries until the Raft log has all of them. Does
     * nothing if no address was changed.
     */
    public void start(ScheduledExecutorService worker) {
        if (registry.hasMoves()) {
            var unused = worker.schedule(
                    () -> {
                        publish();
                        start(worker);
                    },
                    RETRY_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void publish() {
        CompletableFuture<Long> index = caughtUpIndex;
        if (index == null || index.isCompletedExceptionally()) {
            caughtUpIndex = readIndex.get();
        } else if (index.isDone() && appliedIndex.getAsLong() >= index.join()) {
            caughtUpIndex = null;
            try {
                byte[] entry = registry.entryOfMoves();
                if (entry != null) {
                    propose.accept(entry);
                }
            } catch (IOException e) {
                failures.log("cannot delete the file of changed addresses; the next start retries", e);
            }
        }
    }
}
