package io.quorlite.etcd.internal.service;

import io.quorlite.datastore.internal.HashResult;
import java.util.TreeMap;

/**
 * Adapts the store's history hashes to what clients of etcd's Hash and HashKV calls expect. The store's own hashes are
 * unchanged, because backups contain them and members of different releases must agree on them. Thread-safe.
 *
 * <p>A hash covers the history that compaction has not removed, so compacting at a revision changes that revision's
 * hash. etcd hides this change by caching, in memory, the hash from before the compaction. This class does the same for
 * the revisions that clients have hashed on this member.
 */
final class ReportedHashes {
    static final int CACHED_MAX = 64;

    /** The hash that is reported instead of 0, which JSON output omits. etcd reports this value for an empty store. */
    static final int EMPTY_HASH = 1_084_519_789;

    /** The latest result for each revision that was hashed before it became the compact revision. */
    private final TreeMap<Long, HashResult> byRevision = new TreeMap<>();

    static int nonZero(int hash) {
        return hash == 0 ? EMPTY_HASH : hash;
    }

    /**
     * Returns the result to report for a HashKV call. A cached result has the compact revision with which it was
     * computed, so that clients can tell which hashes are comparable.
     *
     * @param requestedRevision the revision in the request; 0, for the current revision, never gets a cached result
     */
    synchronized HashResult report(long requestedRevision, HashResult computed) {
        byRevision.headMap(computed.compactRevision()).clear();
        HashResult reported = computed;
        if (computed.hashRevision() > computed.compactRevision()) {
            byRevision.put(computed.hashRevision(), computed);
            if (byRevision.size() > CACHED_MAX) {
                byRevision.pollFirstEntry();
            }
        } else if (requestedRevision != 0) {
            reported = byRevision.getOrDefault(computed.hashRevision(), computed);
        }
        return new HashResult(
                nonZero(reported.hash()),
                reported.hashRevision(),
                reported.compactRevision(),
                computed.currentRevision());
    }
}
