package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.rpc.RpcRequests.InstallSnapshotRequest;

/**
 * Decides when an InstallSnapshot request is passed to SOFAJRaft. SOFAJRaft would block a thread during the download; a
 * request held here needs none.
 */
@FunctionalInterface
public interface InstallGate {
    /** The gate that passes every InstallSnapshot request to SOFAJRaft immediately. */
    InstallGate OPEN = (request, pending) -> pending.install(() -> {});

    /**
     * Receives a leader's InstallSnapshot request. The request is held until a method of {@code pending} is called.
     * Called on the network event loop; must not block.
     */
    void requested(InstallSnapshotRequest request, PendingInstall pending);

    /**
     * An InstallSnapshot request that is being held back from SOFAJRaft. Exactly one method is called, once, from any
     * thread. Neither method blocks.
     */
    interface PendingInstall {
        /**
         * Passes the InstallSnapshot request to SOFAJRaft.
         *
         * @param finished runs when SOFAJRaft responds; must not block
         */
        void install(Runnable finished);

        /** Fails the InstallSnapshot request, so that the leader resends it for its newest snapshot. */
        void requestRetry();
    }
}
