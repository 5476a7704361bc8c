package io.quorlite.internal.kv.read;

import io.quorlite.replication.Replication;
import java.util.concurrent.CompletableFuture;

/**
 * Prepares a linearizable read: obtains a read index from Raft, then waits until this member has applied that index.
 * Thread-safe.
 */
public final class AppliedBarriers {
    private final Replication replication;
    private final AppliedIndex applied;
    private final LeaderRetries retries;

    public AppliedBarriers(Replication replication, AppliedIndex applied, LeaderRetries retries) {
        this.replication = replication;
        this.applied = applied;
        this.retries = retries;
    }

    /**
     * Completes when this member has applied every write acknowledged before the call. Retries while there is no
     * leader, until the request timeout.
     */
    public CompletableFuture<Void> pass() {
        return retries.call(this::passOnce);
    }

    /**
     * Waits until this member has applied every write acknowledged before the call, and completes with the Raft read
     * index that it waited for. Retries while there is no leader.
     */
    public CompletableFuture<Long> passIndex() {
        return retries.call(() -> replication
                .readBarrier()
                .thenCompose(index -> applied.reached(index).thenApply(reached -> index)));
    }

    /**
     * Obtains a Raft read index and completes when this member has applied it. Unlike {@link #pass}, it has no timeout
     * and does not retry if there is no leader.
     */
    public CompletableFuture<Void> passOnce() {
        return replication.readBarrier().thenCompose(applied::reached);
    }
}
