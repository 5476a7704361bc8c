package io.quorlite.server.internal.grpc;

import io.quorlite.replication.ReplicationStatus;
import java.util.function.Supplier;

/**
 * A cached view of the member's Raft status (role, term, leader), used for the term in response headers and to reject
 * calls that require a leader. Reading the live status takes the Raft library's lock, on which event loops and the
 * apply thread must not wait. The live status is read only if the cached one shows no leader. Thread-safe.
 */
public final class ReplicationView {
    private final Supplier<ReplicationStatus> recent;
    private final Supplier<ReplicationStatus> now;

    /**
     * Creates the view of the member's Raft status.
     *
     * @param recent supplies the cached status without blocking
     * @param now supplies the live status, and may block
     */
    public ReplicationView(Supplier<ReplicationStatus> recent, Supplier<ReplicationStatus> now) {
        this.recent = recent;
        this.now = now;
    }

    public long term() {
        return current().term();
    }

    boolean hasLeader() {
        return current().leaderId() != 0;
    }

    private ReplicationStatus current() {
        ReplicationStatus seen = recent.get();
        return seen.leaderId() == 0 ? now.get() : seen;
    }
}
