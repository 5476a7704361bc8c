package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which AppendEntries requests a follower can still accept. SOFAJRaft sends many requests ahead. After one
 * of them fails, the follower rejects all later ones, until SOFAJRaft starts over with a probe. On a slow link, sending
 * those requests would waste minutes. Thread-safe.
 */
final class AppendPipelines {
    /** The requests with entries that a replicator sends to one follower between two probes. */
    static final class Pipeline {
        private final AtomicLong requests = new AtomicLong();
        private final AtomicLong firstFailed = new AtomicLong(Long.MAX_VALUE);

        /** Returns the position of a new request, from 1. */
        long add() {
            return requests.incrementAndGet();
        }

        void failed(long position) {
            firstFailed.accumulateAndGet(position, Math::min);
        }

        /**
         * Returns whether a request follows a failed one. Earlier requests must still be sent: a backlog of large entries overflows
         * the outbound queue in every pipeline, so the follower would otherwise never receive an entry.
         */
        boolean followsFailure(long position) {
            return position > firstFailed.get();
        }
    }

    private final Map<Long, Pipeline> current = new ConcurrentHashMap<>();

    /** Returns the pipeline of an outgoing request, or null if it has no entries. A probe starts a new pipeline. */
    @Nullable Pipeline of(long memberId, AppendEntriesRequest request) {
        if (request.getEntriesCount() > 0) {
            return current.computeIfAbsent(memberId, id -> new Pipeline());
        }
        Pipeline replaced = request.hasData() ? current.remove(memberId) : null;
        if (replaced != null) {
            replaced.failed(0);
        }
        return null;
    }
}
