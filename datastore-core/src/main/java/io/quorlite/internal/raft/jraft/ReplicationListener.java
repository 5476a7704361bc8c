package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.ReplicatorGroup;

/** Receives replication events, which SOFAJRaft exposes only to its RPC client. Called on any thread. */
public interface ReplicationListener {
    /** Called at startup with the node's replicator group. */
    void replicators(ReplicatorGroup replicators);

    /** Called after SOFAJRaft has handled a member's AppendEntries or heartbeat response. No SOFAJRaft lock is held. */
    void answered(long memberId);
}
