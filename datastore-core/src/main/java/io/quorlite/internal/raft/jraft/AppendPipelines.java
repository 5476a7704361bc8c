package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which AppendEntries requests a follower can still accept. SOFAJRaft sends many requests ahead. After one of
 * them fails, the follower rejects all later ones, until SOFAJRaft starts over with a probe. On a slow link, sending
 * those requests would waste minutes. Thread-safe.
 */
final class AppendPipelines {
    /** The requests with entries that a replicator sends to one follower between two probes. */
    static final class Pipeline {
        private final AtomicLong requests = new AtomicLong();
        private final AtomicLong firstFailed = new AtomicLong(Long.MAX_VALUE);

        /** Registers a new request, and returns its position in this pipeline, starting at 1. */
        long add() {
            return requests.incrementAndGet();
        }

        void failed(long position) {
            firstFailed.accumulateAndGet(position, Math::min);
        }

        /**
         * Returns whether the request at {@code position} comes after a failed request, so that the follower would
         * reject it. Requests before the failed one must still be sent: a backlog of large entries overflows the
         * outbound queue on every attempt, so the follower would otherwise never receive an entry.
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
