package io.quorlite.internal.sql.common;

/**
 * How far an SQL database has applied the Raft log. Stored in the database file, in the same transaction as the data.
 *
 * @param sequence the sequence number of the last applied commit group (SQL transactions that share one log entry)
 * @param hash the cumulative hash of all statement results so far, which members compare to detect divergence
 * @param appliedIndex the index of that commit group's log entry
 * @param appliedTerm the term of that entry
 */
public record CommitGroupPosition(long sequence, long hash, long appliedIndex, long appliedTerm) {
    public static final CommitGroupPosition START = new CommitGroupPosition(0, 0, 0, 0);

    public CommitGroupPosition next(long resultHash, long index, long term) {
        return new CommitGroupPosition(sequence + 1, resultHash, index, term);
    }
}
