package io.quorlite.jdbc.session;

/**
 * The settings with which an SQL transaction begins.
 *
 * @param immediate whether to acquire the write lock at the start instead of at the first write, which avoids most
 *     conflicts; a conflict is still possible if the leader changes or the client is idle for ten seconds
 * @param readOnly whether writes fail with {@link Condition#READ_ONLY}
 * @param reads the consistency level of the reads before the first write
 * @param foreignKeys whether foreign keys are enforced. If false, the transaction is committed alone instead of sharing
 *     a Raft log entry with others, because the setting applies to all transactions in an entry
 * @param guardDrops whether the transaction fails with {@link Condition#REFUSED} if the {@code ON DELETE} actions of a
 *     {@code DROP TABLE} affect a table that is not dropped too. Set for clients that have not asked for foreign keys.
 *     Such a transaction runs without foreign keys if the database has {@code PRAGMA quorlite_foreign_keys} off
 * @param restricted whether the client is a network client that is not an administrator, and so cannot add the first
 *     FTS5 table to a database. The member that authenticates the client overwrites the client's value
 */
public record Transaction(
        boolean immediate,
        boolean readOnly,
        ReadLevel reads,
        boolean foreignKeys,
        boolean guardDrops,
        boolean restricted) {
    /** The default settings, equivalent to a plain {@code BEGIN} in SQLite. */
    public static final Transaction DEFERRED =
            new Transaction(false, false, ReadLevel.LINEARIZABLE, true, false, false);

    public Transaction immediate(boolean changed) {
        return new Transaction(changed, readOnly, reads, foreignKeys, guardDrops, restricted);
    }

    public Transaction readOnly(boolean changed) {
        return new Transaction(immediate, changed, reads, foreignKeys, guardDrops, restricted);
    }

    public Transaction reads(ReadLevel changed) {
        return new Transaction(immediate, readOnly, changed, foreignKeys, guardDrops, restricted);
    }

    /**
     * Returns the transaction settings to use after a session has moved to another member. {@link ReadLevel#SESSION}
     * becomes {@link ReadLevel#LINEARIZABLE}, because the new member may not yet have applied everything that the
     * session wrote or read.
     */
    public Transaction elsewhere() {
        return reads == ReadLevel.SESSION ? reads(ReadLevel.LINEARIZABLE) : this;
    }

    public Transaction foreignKeys(boolean changed) {
        return new Transaction(immediate, readOnly, reads, changed, guardDrops, restricted);
    }

    public Transaction guardDrops(boolean changed) {
        return new Transaction(immediate, readOnly, reads, foreignKeys, changed, restricted);
    }

    public Transaction restricted(boolean changed) {
        return new Transaction(immediate, readOnly, reads, foreignKeys, guardDrops, changed);
    }

    /** The consistency level of reads. */
    public enum ReadLevel {
        /** A read sees every write that any member acknowledged before the read began. */
        LINEARIZABLE,
        /** A read sees everything that this session has written or read, but may miss other sessions' latest writes. */
        SESSION,
        /** A read may miss any write that the serving member has not applied yet. */
        STALE
    }
}
