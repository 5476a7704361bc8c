package io.quorlite.internal.kv.read;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.replication.ReplicationStatus;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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
     * Returns this member's status if it is the leader and has applied its commit index, and otherwise null. The commit
     * index in that status can serve as the Raft read index for reads that arrived before this call. That is safe only
     * if a read barrier completes afterwards and this member then {@linkplain #stillLeads still leads}.
     */
    public @Nullable ReplicationStatus caughtUpLeader() {
        long appliedTerm =
                applied.term(); // read first: a leader's commit index is current only after an entry of its own term is
        // committed
        ReplicationStatus status = replication.status();
        return status.isLeader() && status.term() == appliedTerm && applied.get() >= status.commitIndex()
                ? status
                : null;
    }

    /** Returns whether this member is the leader of {@code term}. */
    public boolean stillLeads(long term) {
        ReplicationStatus status = replication.status();
        return status.isLeader() && status.term() == term;
    }

    /**
     * Obtains a Raft read index and completes when this member has applied it. Unlike {@link #pass}, it has no timeout
     * and does not retry if there is no leader.
     */
    public CompletableFuture<Void> passOnce() {
        return replication.readBarrier().thenCompose(applied::reached);
    }
}
