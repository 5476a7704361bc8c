package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which AppendEntries requests a follower can still accept. SOFAJRaft sends up to 256 requests ahead. After one
 * of them fails, the follower rejects all later ones, until SOFAJRaft starts over with a probe. On a slow link, sending
 * those requests would waste minutes. Thread-safe.
 */
final class AppendPipelines {
    /** The requests with entries that a replicator sends to one follower between two probes. */
    static final class Pipeline {
        volatile boolean broken;
    }

    private final Map<Long, Pipeline> current = new ConcurrentHashMap<>();

    /** Returns the pipeline of an outgoing request, or null if it has no entries. A probe starts a new pipeline. */
    @Nullable Pipeline of(long memberId, AppendEntriesRequest request) {
        if (request.getEntriesCount() > 0) {
            return current.computeIfAbsent(memberId, id -> new Pipeline());
        }
        Pipeline replaced = request.hasData() ? current.remove(memberId) : null;
        if (replaced != null) {
            replaced.broken = true;
        }
        return null;
    }
}
