package io.quorlite.raft.engine;

import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotRequest;

/**
 * Decides when an InstallSnapshot request is passed to SOFAJRaft. SOFAJRaft would block a thread during the download; a
 * request held here needs none.
 */
@FunctionalInterface
public interface InstallGate {
    /** Passes on every request immediately. */
    InstallGate OPEN = (request, turn) -> turn.install(() -> {});

    /** Receives a request. Called on the event loop; must not block. */
    void requested(InstallSnapshotRequest request, PendingInstall turn);

    /**
     * The handle for continuing one request. Exactly one method is called, once, from any thread. Neither method
     * blocks.
     */
    interface PendingInstall {
        /** Passes the request to SOFAJRaft. {@code over} runs when SOFAJRaft responds, and must not block. */
        void install(Runnable over);

        /** Fails the request, so that the leader resends it with its newest snapshot record. */
        void requestRetry();
    }
}
