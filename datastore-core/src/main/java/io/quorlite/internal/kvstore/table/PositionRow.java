package io.quorlite.internal.kvstore.table;

/**
 * The single row of the key-value database's {@code meta} table: the applied log index, the revisions, and totals that
 * detect lost rows. It is written once per SQLite transaction, atomically with the changes that it describes.
 *
 * @param appliedIndex the last log entry that the database contains, 0 for none
 * @param stateHash the cumulative hash of all changes applied up to that entry
 * @param revision the newest complete main revision
 * @param compactRevision the compacted revision, -1 if there was no compaction
 * @param sweptRevision the compacted revision up to which superseded rows have been physically deleted
 * @param records the total number of history rows, leases and system records
 * @param recordSum the sum of their checksums modulo 2^64, which detects rows that are missing entirely
 */
public record PositionRow(
        long clusterId,
        long appliedIndex,
        long appliedTerm,
        long stateHash,
        long revision,
        long compactRevision,
        long sweptRevision,
        long records,
        long recordSum) {
    /** The metadata of an empty store. Its revision is 1, as in etcd. */
    static final PositionRow EMPTY = new PositionRow(0, 0, 0, 0, 1, -1, -1, 0, 0);

    /** Returns a copy with another cluster id. */
    public PositionRow ofCluster(long newId) {
        return new PositionRow(
                newId,
                appliedIndex,
                appliedTerm,
                stateHash,
                revision,
                compactRevision,
                sweptRevision,
                records,
                recordSum);
    }

    /** Returns a copy with another record count and checksum sum. */
    public PositionRow withRecords(long newRecords, long newSum) {
        return new PositionRow(
                clusterId,
                appliedIndex,
                appliedTerm,
                stateHash,
                revision,
                compactRevision,
                sweptRevision,
                newRecords,
                newSum);
    }
}
