package io.quorlite.internal.sql.common;

/**
 * The position up to which an SQL database has applied the Raft log. The position is stored in the database file,
 * atomically with the data.
 *
 * @param sequence the sequence number of the last applied commit group
 * @param hash the checksum of all pages; in a database that is still replicated by statements, the cumulative hash of
 *     their results
 * @param appliedIndex the index of that commit group's last log entry
 * @param appliedTerm the term of that entry; 0 in a database that is replicated by pages
 */
public record CommitGroupPosition(long sequence, long hash, long appliedIndex, long appliedTerm) {
    public static final CommitGroupPosition START = new CommitGroupPosition(0, 0, 0, 0);

    /** Returns whether the database has its content from a backup, and has applied no commit group since. */
    public boolean isRestored() {
        return sequence > 0 && appliedIndex == 0;
    }

    public CommitGroupPosition withHash(long newHash) {
        return new CommitGroupPosition(sequence, newHash, appliedIndex, appliedTerm);
    }

    public CommitGroupPosition next(long newHash, long index, long term) {
        return new CommitGroupPosition(sequence + 1, newHash, index, term);
    }
}
