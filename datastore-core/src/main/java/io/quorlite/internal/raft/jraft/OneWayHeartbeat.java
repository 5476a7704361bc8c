package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.ReplicatorGroup;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesResponse;
import io.quorlite.sofajraft.rpc.RpcResponseClosureAdapter;

/**
 * A heartbeat that only carries the commit index, and that the receiver does not respond to. Such a heartbeat never
 * confirms leadership, and does not replace SOFAJRaft's periodic heartbeats. Thread-safe.
 *
 * <p>SOFAJRaft builds the request, and passes it to {@link NettyRpcClient} on the calling thread. The client has no
 * access to the request's closure, so a thread-local flag marks the request.
 */
final class OneWayHeartbeat {
    private static final ThreadLocal<Boolean> MARKED = ThreadLocal.withInitial(() -> false);

    private OneWayHeartbeat() {}

    /** Sends a one-way heartbeat to {@code peer}, or does nothing if the peer is not connected. */
    static void send(ReplicatorGroup replicators, PeerId peer) {
        MARKED.set(true);
        try {
            // Without a closure, SOFAJRaft would treat a failure to send as a failed periodic heartbeat.
            replicators.sendHeartbeat(peer, new RpcResponseClosureAdapter<AppendEntriesResponse>() {
                @Override
                public void run(Status status) {}
            });
        } finally {
            MARKED.set(false);
        }
    }

    /**
     * Returns whether the request that this thread is about to send is a one-way heartbeat. Clears the mark, so that
     * every later request gets its response.
     */
    static boolean takeMark() {
        boolean marked = MARKED.get();
        if (marked) {
            MARKED.set(false);
        }
        return marked;
    }
}
