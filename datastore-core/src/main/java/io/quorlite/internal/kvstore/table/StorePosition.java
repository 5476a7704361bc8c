package io.quorlite.internal.kvstore.table;

/**
 * The key-value store's revisions and last applied Raft log entry, all as of the same moment.
 *
 * @param revision the newest complete main revision; 1 for an empty store
 * @param compactRevision the compacted revision, -1 if there was no compaction
 * @param appliedIndex the last log entry that the store contains, 0 for none
 * @param stateHash the cumulative hash of all changes applied up to that entry
 * @param clusterId the cluster id, 0 if it was never set
 */
public record StorePosition(
        long revision, long compactRevision, long appliedIndex, long appliedTerm, long stateHash, long clusterId) {
    public static StorePosition of(PositionRow meta) {
        return new StorePosition(
                meta.revision(),
                meta.compactRevision(),
                meta.appliedIndex(),
                meta.appliedTerm(),
                meta.stateHash(),
                meta.clusterId());
    }
}
